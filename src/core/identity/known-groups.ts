// A thread's cache of the groups that logins and renewals report. A transaction gets the same checks as if it
// had read the records itself.
import type { StateCache } from "../state/state-cache.ts";
import { type Group, groupKey, groupRecord } from "./group.ts";
import type { GroupReader, IdentityRecords } from "./identity-records.ts";
import { idRecord } from "./indexed-records.ts";

/** An alias's index record. Version 0: there is none. */
interface KnownAlias {
  readonly key: string;
  version: number;
  groupId: string | undefined;
}

/** Without its name. */
const BYTES_PER_ALIAS = 512;

export class KnownGroups {
  readonly #cache: StateCache;
  /** By namespace and mount, and then by reported name. */
  readonly #aliases = new Map<string, Map<string, KnownAlias>>();

  constructor(cache: StateCache) {
    this.#cache = cache;
    cache.onRelease(() => this.#aliases.clear());
    // The keys depend on the cluster's salt.
    cache.onChange("core", () => this.#aliases.clear());
  }

  /** For synchronous work that changes no group. */
  readerFor(records: IdentityRecords): GroupReader {
    const seen = new Map<string, Group | undefined>();
    const byId = (id: string): Group | undefined => {
      if (!seen.has(id)) seen.set(id, this.#group(records, id));
      return seen.get(id);
    };
    return {
      byId,
      byAlias: (mountUuid, name) => {
        const id = this.#groupId(records, this.#alias(records, mountUuid, name));
        return id === undefined ? undefined : byId(id);
      },
    };
  }

  #group({ transaction, namespace }: IdentityRecords, id: string): Group | undefined {
    const key = groupKey(namespace, id);
    if (transaction.hasWritten(key)) return transaction.read(groupRecord, key);
    const { value, version } = this.#cache.read(groupRecord, key);
    transaction.require(key, version);
    return value;
  }

  /** Changes of index records are not announced, so each use compares the stored version. */
  #groupId({ transaction }: IdentityRecords, alias: KnownAlias): string | undefined {
    const { key } = alias;
    if (transaction.hasWritten(key)) return transaction.read(idRecord, key)?.id;
    const version = transaction.peekVersion(key);
    transaction.require(key, version);
    if (version === 0) return undefined;
    if (version === alias.version) return alias.groupId;
    const groupId = transaction.readOnce(idRecord, key)?.id;
    // The consensus thread may have applied a change between the reads.
    if (transaction.peekVersion(key) === version) Object.assign(alias, { version, groupId });
    return groupId;
  }

  #alias(records: IdentityRecords, mountUuid: string, name: string): KnownAlias {
    const mount = `${records.namespace}/${mountUuid}`;
    const known = this.#aliases.get(mount)?.get(name);
    if (known) return known;
    const alias = { key: records.groupAliasKey(mountUuid, name), version: 0, groupId: undefined };
    this.#cache.charge(BYTES_PER_ALIAS + 2 * name.length);
    const byName = this.#aliases.get(mount) ?? new Map<string, KnownAlias>();
    // A copy, since a substring would keep the whole response of the identity provider alive.
    this.#aliases.set(mount, byName.set(structuredClone(name), alias));
    return alias;
  }
}

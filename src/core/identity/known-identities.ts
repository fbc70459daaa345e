// A thread's cache of the entities behind recent tokens. Policies of groups and templates are computed once
// for each version of their records, so a request needs one lookup.
import type { CallerIdentity } from "../model/caller-identity.ts";
import type { StateCache } from "../state/state-cache.ts";
import { entityKey, entityRecord, isEntityKey, mergedKey } from "./entity.ts";
import { groupKey, groupRecord, groupsAbove, unitedPolicies } from "./group.ts";
import { IdentityTemplates } from "./identity-templates.ts";
import { idRecord } from "./indexed-records.ts";

const MAX_KNOWN = 16_384;

export class KnownIdentities {
  readonly #cache: StateCache;
  /** By the key of their record. */
  readonly #known = new Map<string, CallerIdentity>();

  constructor(cache: StateCache) {
    this.#cache = cache;
    cache.onChange("identity", (key) => this.#changed(key));
  }

  /** `undefined`: the entity is gone. @throws VaultError sealed */
  find(namespace: string, entityId: string): CallerIdentity | undefined {
    const key = entityKey(namespace, entityId);
    return this.#known.get(key) ?? this.#read(key, namespace, entityId);
  }

  #read(key: string, namespace: string, entityId: string): CallerIdentity | undefined {
    const { value: entity, version } = this.#cache.read(entityRecord, key);
    if (!entity) {
      const merged = this.#cache.read(idRecord, mergedKey(namespace, entityId)).value;
      return merged && this.find(namespace, merged.id);
    }
    const authPreconditions = [{ key, version }];
    const groups = groupsAbove(entity, (id) => {
      const groupAt = groupKey(namespace, id);
      const record = this.#cache.read(groupRecord, groupAt);
      authPreconditions.push({ key: groupAt, version: record.version });
      return record.value;
    });
    const identity: CallerIdentity = {
      entityId,
      isDisabled: entity.isDisabled,
      policies: unitedPolicies(entity.policies, groups),
      templates: new IdentityTemplates(entity, [...groups.direct, ...groups.inherited]),
      aliases: entity.aliases,
      seenAtMs: entity.seenAtMs,
      ...(entity.grants?.length && { grants: entity.grants }),
      authPreconditions,
    };
    if (this.#known.size >= MAX_KNOWN) this.#known.clear();
    this.#known.set(key, identity);
    return identity;
  }

  /** A changed group may be above any entity. */
  #changed(key: string | undefined): void {
    if (key !== undefined && isEntityKey(key)) this.#known.delete(key);
    else this.#known.clear();
  }
}

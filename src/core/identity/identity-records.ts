// Entities and groups as one transaction sees them, found by id, name, alias or membership.
import { VaultError } from "#lib/base/vault-error.ts";
import { sortInSlices, timeSlices } from "#sdk/framework/time-slices.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import { storageKey } from "#storage/key-areas.ts";
import { compareKeys } from "#storage/kv-store.ts";
import { jobRecord } from "../state/job-record.ts";
import { mountRemovalKey } from "../state/mount-removal-job.ts";
import type { Transaction } from "../state/transaction.ts";
import { type Alias, type Entity, entityKey, entityRecord, mergedKey, withEnabledAliases } from "./entity.ts";
import { type Group, type GroupsOfEntity, groupKey, groupRecord, groupsAbove, memberKey } from "./group.ts";
import { IndexedRecords } from "./indexed-records.ts";

export interface RecordsOptions {
  transaction: Transaction;
  namespace: string;
  /** Storage keys are not encrypted, so they contain keyed hashes instead of user names. */
  hashName(name: string): string;
  maxWriteBytes: number;
}

export interface GroupReader {
  byId(id: string): Group | undefined;
  byAlias(mountUuid: string, name: string): Group | undefined;
}

export class IdentityRecords {
  readonly entities: IndexedRecords<Entity>;
  readonly groups: IndexedRecords<Group>;
  readonly transaction: Transaction;
  readonly namespace: string;
  readonly #hashName: RecordsOptions["hashName"];
  readonly #maxWriteBytes: number;

  constructor({ transaction, namespace, hashName, maxWriteBytes }: RecordsOptions) {
    this.transaction = transaction;
    this.namespace = namespace;
    this.#hashName = hashName;
    this.#maxWriteBytes = maxWriteBytes;
    this.entities = new IndexedRecords(transaction, {
      record: entityRecord,
      keyOf: (id) => entityKey(namespace, id),
      indexesOf: (entity) => this.#indexesOfEntity(entity),
    });
    this.groups = new IndexedRecords(transaction, {
      record: groupRecord,
      keyOf: (id) => groupKey(namespace, id),
      indexesOf: (group) => this.#indexesOfGroup(group),
    });
  }

  get nowMs(): number {
    return this.transaction.nowMs;
  }

  /**
   * Changes many records without blocking the thread.
   * @throws VaultError too_large once the changes cannot fit, because encrypting them all would block it
   */
  async changeEach<T>(items: Iterable<T>, change: (item: T) => void): Promise<void> {
    const pause = timeSlices();
    for (const item of items) {
      await pause();
      change(item);
      if (this.transaction.writtenBytes <= this.#maxWriteBytes) continue;
      const advice = this.transaction.sizeAdvice ?? "change fewer entities or groups in one request";
      throw new VaultError(
        "too_large",
        `the write is too large: its log entry would exceed ${this.#maxWriteBytes} bytes, which max_entry_size does not allow: ${advice}`,
      );
    }
  }

  entityByName(name: string): Entity | undefined {
    return this.entities.byIndex(this.#byName("entity-name", name));
  }

  entityByAlias(mountUuid: string, name: string): Entity | undefined {
    return this.entities.byIndex(this.#byName(`alias/${mountUuid}`, name));
  }

  entityByAliasId(id: string): Entity | undefined {
    return this.entities.byIndex(this.#indexKey(`alias-id/${id}`));
  }

  groupByName(name: string): Group | undefined {
    return this.groups.byIndex(this.#byName("group-name", name));
  }

  groupByAlias(mountUuid: string, name: string): Group | undefined {
    return this.groups.byIndex(this.groupAliasKey(mountUuid, name));
  }

  groupAliasKey(mountUuid: string, name: string): string {
    return this.#byName(`group-alias/${mountUuid}`, name);
  }

  groupByAliasId(id: string): Group | undefined {
    return this.groups.byIndex(this.#indexKey(`group-alias-id/${id}`));
  }

  listEntities(by: "id" | "name", page: ListOptions): AsyncIterable<Entity> {
    return by === "id" || isWhole(page)
      ? this.entities.all(page.after)
      : pageByName(this.entities.all(), page);
  }

  listGroups(by: "id" | "name", page: ListOptions): AsyncIterable<Group> {
    return by === "id" || isWhole(page) ? this.groups.all(page.after) : pageByName(this.groups.all(), page);
  }

  async *listAliases(page: ListOptions): AsyncIterable<{ alias: Alias; owner: Entity }> {
    if (isWhole(page)) {
      for await (const owner of this.entities.all())
        for (const alias of owner.aliases) yield { alias, owner };
      return;
    }
    for await (const { name, owner } of this.entities.allByIndex(this.#indexKey("alias-id/"), page.after)) {
      const alias = owner.aliases.find(({ id }) => id === name);
      if (alias) yield { alias, owner };
    }
  }

  async *listGroupAliases({ after }: ListOptions): AsyncIterable<{ alias: Alias; group: Group }> {
    for await (const { owner } of this.groups.allByIndex(this.#indexKey("group-alias-id/"), after))
      if (owner.alias) yield { alias: owner.alias, group: owner };
  }

  /** Direct and inherited groups. */
  groupsOf(entity: Entity, groups: Pick<GroupReader, "byId"> = this.groups): GroupsOfEntity {
    return groupsAbove(this.#withEnabledAliases(entity), (id) => groups.byId(id));
  }

  /** The entity and all of its groups, as templates and claims see them. */
  subjectOf(stored: Entity): { entity: Entity; groups: Group[] } {
    const entity = this.#withEnabledAliases(stored);
    const { direct, inherited } = groupsAbove(entity, (id) => this.groups.byId(id));
    return { entity, groups: [...direct, ...inherited] };
  }

  /** Adds no check: the job's record changes with each of its steps. */
  #withEnabledAliases(entity: Entity): Entity {
    return withEnabledAliases(entity, (uuid) => !!this.transaction.peek(jobRecord, mountRemovalKey(uuid)));
  }

  /** Ids of some direct members in applied state. */
  someMembersOf(groupId: string, limit: number): Promise<string[]> {
    return this.transaction.children(memberKey(this.namespace, groupId, ""), { limit });
  }

  async allMembersOf(groupId: string): Promise<string[]> {
    const pages = this.transaction.allChildren(memberKey(this.namespace, groupId, ""));
    return (await Array.fromAsync(pages)).flat();
  }

  /** Some index keys of the aliases that belong to a mount. */
  async aliasKeysOf(kind: "alias" | "group-alias", mountUuid: string, limit: number): Promise<string[]> {
    return this.transaction.keys(this.#indexKey(`${kind}/${mountUuid}/`), limit);
  }

  #indexesOfEntity({ id, name, aliases, mergedIds, groupIds }: Entity): string[] {
    return [
      this.#byName("entity-name", name),
      ...aliases.map((alias) => this.#byName(`alias/${alias.mountUuid}`, alias.name)),
      ...aliases.map((alias) => this.#indexKey(`alias-id/${alias.id}`)),
      ...mergedIds.map((merged) => mergedKey(this.namespace, merged)),
      ...groupIds.map((group) => memberKey(this.namespace, group, id)),
    ];
  }

  #indexesOfGroup({ name, alias }: Group): string[] {
    const byName = this.#byName("group-name", name);
    if (!alias) return [byName];
    const byAlias = this.groupAliasKey(alias.mountUuid, alias.name);
    return [byName, byAlias, this.#indexKey(`group-alias-id/${alias.id}`)];
  }

  /** `Ada`, `ada` and `ada ` are one name, so a spelling cannot create another entity (CVE-2025-6013). */
  #byName(folder: string, name: string): string {
    return this.#indexKey(`${folder}/${this.#hashName(name.trim().toLowerCase())}`);
  }

  #indexKey(rest: string): string {
    return storageKey("identity-index", this.namespace, rest);
  }
}

/** Names are indexed by their hashes, so a page reads all records, but holds at most twice its size. */
async function* pageByName<T extends Entity | Group>(
  all: AsyncIterable<T>,
  { after = "", limit = 0 }: ListOptions,
): AsyncIterable<T> {
  const size = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  const firstOf = async (records: T[]): Promise<T[]> =>
    (await sortInSlices(records, (a, b) => compareKeys(a.name, b.name))).slice(0, size);
  let kept: T[] = [];
  for await (const record of all)
    if (compareKeys(record.name, after) > 0 && kept.push(record) > 2 * size) kept = await firstOf(kept);
  yield* await firstOf(kept);
}

/** A whole list needs no index, which would double its reads. */
function isWhole({ after, limit = 0 }: ListOptions): boolean {
  return !after && limit <= 0;
}

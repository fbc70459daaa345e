// Separates this cluster's own entities and groups from those of an earlier import that it has changed, as a
// login does. The changed ones are deleted, so that the import writes them again with all of their indexes.
import { type Entity, mergedKey } from "#core/identity/entity.ts";
import type { Group } from "#core/identity/group.ts";
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import type { IndexedRecords } from "#core/identity/indexed-records.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import type { Restrictions } from "../checks/restricted-identities.ts";
import type { ImportPart } from "./import-part.ts";

export interface Named {
  readonly id: string;
  readonly name: string;
}

export interface OwnIdentities extends Pick<ImportPart, "report"> {
  /** IDs of the entities or groups that only this cluster has. */
  readonly own: ReadonlySet<string>;
  /** By the IDs of those among them whose users are restricted. */
  readonly restricted: ReadonlyMap<string, Restrictions>;
}

/** Stops the import unless the alias's new owner restricts its users as well. */
function checkAliasMove(
  kind: string,
  holder: Named,
  imported: Entity | Group,
  { restricted, report }: OwnIdentities,
): void {
  const { hasMfa, policies = [] } = restricted.get(holder.id) ?? {};
  const kept = imported.policies.map(resolvePolicyName);
  const lost = policies.find((name) => !kept.includes(name));
  const stop = (what: string, advice: string): void =>
    report.obstacle(
      `the ${kind} ${holder.name} has ${what} in this cluster, but its alias would move to the ${kind} ${imported.name}: ${advice} on the old server, then import again`,
    );
  if (hasMfa) stop("an MFA enforcement", `move the enforcement to that ${kind}`);
  else if (lost) stop(`the policy ${lost}, which may restrict it,`, `give that ${kind} the policy`);
}

export interface IdentityKind<T extends Named> {
  readonly title: string;
  readonly recordsIn: (transaction: Transaction) => IndexedRecords<T>;
  /** Those that the old server has, or had at the last import. */
  readonly imported: () => AsyncIterable<Named>;
  /** Whether overwriting this changed record loses an edit. Default: always. */
  readonly isEdited?: (present: T) => boolean;
}

/**
 * This cluster's own entities and groups that an import has rewritten, as to move an alias, have its version,
 * so they are hidden with its records. Call before that. @returns a function that writes them again
 */
export async function protectOwnIdentities<T extends Named>(
  { core }: ImportPart,
  { recordsIn, imported }: IdentityKind<T>,
  { keyOf, isKept = () => true }: { keyOf(id: string): string; isKept?(value: T): boolean },
): Promise<() => Promise<void>> {
  const own = new Set<string>();
  await core.run(async (transaction) => {
    for await (const { id } of recordsIn(transaction).all()) own.add(id);
  });
  if (own.size > 0) for await (const { id } of imported()) own.delete(id);
  const rewritten = new Map<string, T>();
  for (const id of own) {
    if (core.isChangedHere(keyOf(id))) continue;
    const { result } = await core.run((transaction) => recordsIn(transaction).byId(id));
    if (result && isKept(result)) rewritten.set(id, result);
  }
  return async () => {
    for (const id of own)
      await core.run((transaction) => {
        const records = recordsIn(transaction);
        const present = records.byId(id);
        if (!present || !records.isIndexed(present)) records.save(undefined, present ?? rewritten.get(id));
      });
    // Their content is unchanged.
    core.takeOverwritten();
  };
}

/** Call once the unchanged records of the earlier import are hidden. @returns IDs of this cluster's own */
export async function dropChangedIdentities<T extends Named>(
  { core, report }: ImportPart,
  { title, recordsIn, imported, isEdited = () => true }: IdentityKind<T>,
): Promise<ReadonlySet<string>> {
  const own = new Set<string>();
  const changed: string[] = [];
  await core.run(async (transaction) => {
    const records = recordsIn(transaction);
    for await (const one of records.all()) {
      if (records.isIndexed(one)) own.add(one.id);
      else changed.push(one.id);
    }
  });
  if (own.size > 0) for await (const { id } of imported()) if (own.delete(id)) changed.push(id);
  for (const id of changed) {
    const { result: dropped } = await core.run((transaction) => {
      const records = recordsIn(transaction);
      const present = records.byId(id);
      records.save(present, undefined);
      return present;
    });
    if (core.takeOverwritten() && dropped && isEdited(dropped))
      report.overwritten(`the ${title} ${dropped.name}`);
  }
  return own;
}

/** What an operator can edit. The rest changes with a login. */
export function editableOf(entity: Entity): unknown[] {
  const { name, metadata, policies, isDisabled, mergedIds, groupIds, grants = [] } = entity;
  const aliases = entity.aliases.map((one) => [one.id, one.name, one.mountUuid, one.customMetadata]);
  return [name, metadata, policies, isDisabled, mergedIds, groupIds.toSorted(), grants, aliases];
}

/** The user's first login happened on both servers, so this cluster's entity gives up the alias. */
export function yieldToEntity(records: IdentityRecords, imported: Entity, present: OwnIdentities): void {
  const { own, report } = present;
  for (const { mountUuid, name } of imported.aliases) {
    const holder = records.entityByAlias(mountUuid, name);
    if (!holder || !own.has(holder.id)) continue;
    if (holder.isDisabled && !imported.isDisabled)
      report.obstacle(
        `the entity ${holder.name} is disabled in this cluster, but its alias would move to the enabled entity ${imported.name}: disable that one on the old server, or delete this one, then import again`,
      );
    checkAliasMove("entity", holder, imported, present);
    const aliases = holder.aliases.filter((alias) => alias.mountUuid !== mountUuid);
    const successorIds = [...new Set(holder.successorIds).add(imported.id)];
    records.entities.save(holder, { ...holder, aliases, successorIds });
    report.overwritten(`the alias of the entity ${holder.name}, which now belongs to ${imported.name}`);
  }
}

/** An entity that gave up an alias still holds that user's tokens, so it is disabled with the user. */
export async function disableWithSuccessors(
  { core, report }: ImportPart,
  own: ReadonlySet<string>,
): Promise<void> {
  for (const id of own)
    await core.run((transaction) => {
      const { entities } = core.parts.identity.records(transaction, core.namespace);
      const holder = entities.byId(id);
      if (!holder || holder.isDisabled) return;
      const disabled = holder.successorIds
        ?.map((one) => entities.byId(one) ?? entities.byIndex(mergedKey(core.namespace, one)))
        .find((one) => one?.isDisabled);
      if (!disabled) return;
      entities.save(holder, { ...holder, isDisabled: true });
      report.overwritten(`the entity ${holder.name}, which is now disabled like ${disabled.name}`);
    });
  // Already listed.
  core.takeOverwritten();
}

/** This cluster's own groups give up the name and the alias of an imported group. */
export function yieldToGroup(records: IdentityRecords, imported: Group, present: OwnIdentities): void {
  const { name, alias } = imported;
  const { own, report } = present;
  const holder = alias && records.groupByAlias(alias.mountUuid, alias.name);
  if (holder && own.has(holder.id)) {
    checkAliasMove("group", holder, imported, present);
    const { alias: _, ...withoutAlias } = holder;
    records.groups.save(holder, withoutAlias);
    report.overwritten(`the alias of the group ${holder.name}, which now belongs to ${name}`);
  }
  const namesake = records.groupByName(name);
  if (namesake && own.has(namesake.id)) {
    // Policies and OIDC claims use the name. Only groups with the same alias have the same members.
    if (holder?.id !== namesake.id) report.nameClash(`the group ${name}`);
    const renamed = `${namesake.name}_${namesake.id.slice(0, 8)}`;
    records.groups.save(namesake, { ...namesake, name: renamed });
    report.overwritten(`the name of the group ${namesake.name}, which is now ${renamed}`);
  }
}

/** Nesting is stored in both groups. Removes this cluster's half where the import has replaced the other. */
export async function relinkOwnGroups({ core, report }: ImportPart, own: ReadonlySet<string>): Promise<void> {
  for (const id of own) {
    const { result: name } = await core.run((transaction) => {
      const { groups } = core.parts.identity.records(transaction, core.namespace);
      const group = groups.byId(id);
      if (!group) return undefined;
      const parentGroupIds = group.parentGroupIds.filter((one) => own.has(one));
      const memberGroupIds = group.memberGroupIds.filter((one) => own.has(one));
      if ([...group.parentGroupIds, ...group.memberGroupIds].some((one) => !own.has(one)))
        groups.save(group, { ...group, parentGroupIds, memberGroupIds });
      return group.name;
    });
    if (core.takeOverwritten()) report.overwritten(`the group ${name}`);
  }
}

import { isDeepStrictEqual } from "node:util";
import { type Alias, type Entity, entityKey } from "#core/identity/entity.ts";
import { type Group, groupKey } from "#core/identity/group.ts";
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { Message } from "#sdk/vault-format/message.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { restrictedIdentities } from "../checks/restricted-identities.ts";
import {
  type DeletedIdentity,
  GroupGraph,
  gainsEnforcement,
  idsBy,
  type StoredGroup,
  successorsOf,
} from "./deleted-identities.ts";
import type { ImportPart } from "./import-part.ts";
import { ENFORCEMENTS, storedEnforcements } from "./imported-mfa.ts";
import { itemsOf } from "./known-messages.ts";
import {
  disableWithSuccessors,
  dropChangedIdentities,
  editableOf,
  type IdentityKind,
  type OwnIdentities,
  protectOwnIdentities,
  relinkOwnGroups,
  yieldToEntity,
  yieldToGroup,
} from "./local-identities.ts";

export interface IdentityImportOptions extends ImportPart {
  /** The imported mounts by their old accessor. */
  readonly mounts: ReadonlyMap<string, MountEntry>;
  /** Prefix of the identity store in the old storage. */
  readonly prefix: string;
  /** Also return the aliases on other mounts, for checks of what the old server allows. */
  readonly withAllAliases?: boolean;
}

const ENTITY = "identity.Entity";
const LOCAL_ALIASES = "identity.LocalAliases";
const GROUP = "identity.Group";

export async function importIdentity(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report, prefix } = options;
  const hasChanged = await vault.hasChanged(`${prefix}packer/`);
  if (!hasChanged && !(await vault.hasChanged(ENFORCEMENTS))) return;
  const deleted = await deletedHere(options);
  const allGroups = await storedGroups(options);
  const graph = new GroupGraph(allGroups, await storedEnforcements(vault));
  if (!hasChanged && !gainsEnforcement(deleted, graph)) return;
  const admits = (kind: string, stored: Entity | Group): boolean => {
    const former = deleted.get(stored.id);
    if (former === undefined) return true;
    const isChanged =
      !vault.isIncremental ||
      former.fingerprint !== graph.fingerprint(stored) ||
      former.successors.some((id) => !own.entities.has(id) && !own.groups.has(id));
    if (isChanged) report.overwritten(`the ${kind} ${stored.name}`);
    else report.skipped(`the ${kind} ${stored.name}`, "it was deleted in this cluster");
    return isChanged;
  };
  const local = await addedAliases(options);
  const own = await ownIdentities(options);
  const restricted = await restrictedIdentities(options, own);
  const groups = allGroups.filter(({ group }) => admits("group", group));
  const groupIds = new Set(groups.map(({ group }) => group.id));
  const identity = core.parts.identity;
  const childrenOf = idsBy(groups, ({ group }) => group.parentGroupIds);
  for (const { group } of groups) {
    if (group.alias) checkSpaces(options, group.alias, `the group ${group.name}`);
    const memberGroupIds = childrenOf.get(group.id) ?? [];
    const parentGroupIds = group.parentGroupIds.filter((id) => groupIds.has(id) || !deleted.has(id));
    const linked = { ...group, memberGroupIds, parentGroupIds };
    if (own.groups.size > 0)
      await makeRoom(options, (records) =>
        yieldToGroup(records, linked, { own: own.groups, restricted, report }),
      );
    await core.run((transaction) =>
      identity.records(transaction, core.namespace).groups.save(undefined, linked),
    );
    if (core.takeOverwritten()) report.overwritten(`the group ${group.name}`);
    report.imported("groups");
  }
  await relinkOwnGroups(options, own.groups);
  const groupsOf = idsBy(groups, ({ members }) => members);
  const present = { own: own.entities, restricted, local };
  await importEntities(options, groupsOf, (entity) => admits("entity", entity), present);
  await disableWithSuccessors(options, own.entities);
}

/** Unlike the old server, Coffer would give the owner's policies to the name without the spaces. */
function checkSpaces({ report }: ImportPart, { name }: Alias, owner: string): void {
  if (name !== name.trim())
    report.restrictionLost(`the alias "${name}" of ${owner}`, "Coffer ignores leading and trailing spaces");
}

/** `work` lists the records that it changes, so they must not count as an overwrite of the imported one. */
async function makeRoom({ core }: ImportPart, work: (records: IdentityRecords) => void): Promise<void> {
  await core.run((transaction) => work(core.parts.identity.records(transaction, core.namespace)));
  core.takeOverwritten();
}

async function addedAliases(options: IdentityImportOptions): Promise<LocalAliases> {
  const { before } = options.vault;
  if (!before) return new Map();
  return await localAliases(options, {
    before: () => storedIdentities({ ...options, vault: before }),
    now: () => storedIdentities(options),
  });
}

/** Removes the entities and groups that the import replaces. @returns IDs of the remaining ones */
async function ownIdentities(
  options: IdentityImportOptions,
): Promise<Record<"entities" | "groups", ReadonlySet<string>>> {
  const { core, vault } = options;
  const sources = [options, ...(vault.before ? [{ ...options, vault: vault.before }] : [])];
  const recordsIn = (transaction: Transaction) => core.parts.identity.records(transaction, core.namespace);
  const groups: IdentityKind<Group> = {
    title: "group",
    recordsIn: (transaction) => recordsIn(transaction).groups,
    async *imported() {
      for (const source of sources) for (const { group } of await storedGroups(source)) yield group;
    },
  };
  const entities: IdentityKind<Entity> = {
    title: "entity",
    recordsIn: (transaction) => recordsIn(transaction).entities,
    async *imported() {
      for (const source of sources) yield* storedIdentities(source);
    },
    isEdited: await editCheck(options),
  };
  // Without the last import's data, its records cannot be told from this cluster's.
  const restores = vault.before
    ? [
        await protectOwnIdentities(options, groups, { keyOf: (id) => groupKey(core.namespace, id) }),
        await protectOwnIdentities(options, entities, {
          keyOf: (id) => entityKey(core.namespace, id),
          // An entity that lost its last alias holds only test tokens, whose user may be disabled by now.
          isKept: ({ aliases }) => aliases.length > 0,
        }),
      ]
    : [];
  core.replace(
    ...(["identity", "identity-index"] as const).map((area) => storageKey(area, core.namespace, "")),
  );
  for (const restore of restores) await restore();
  return {
    groups: await dropChangedIdentities(options, groups),
    entities: await dropChangedIdentities(options, entities),
  };
}

/** @returns whether an entity differs from the last import by more than the records of its logins */
async function editCheck(options: IdentityImportOptions): Promise<(present: Entity) => boolean> {
  const { core, vault } = options;
  const former = new Map<string, unknown>();
  if (vault.before) {
    const before = { ...options, vault: vault.before };
    const groupsOf = idsBy(await storedGroups(before), ({ members }) => members);
    for await (const entity of storedIdentities(before))
      if (core.isChangedHere(entityKey(core.namespace, entity.id)))
        former.set(entity.id, editableOf({ ...entity, groupIds: groupsOf.get(entity.id) ?? [] }));
  }
  return (present) => !isDeepStrictEqual(editableOf(present), former.get(present.id));
}

/** @param groupsOf IDs of groups by the IDs of their entities @param own this cluster's entities */
async function importEntities(
  options: IdentityImportOptions,
  groupsOf: ReadonlyMap<string, string[]>,
  admits: (entity: Entity) => boolean,
  { own, restricted, local }: Omit<OwnIdentities, "report"> & { readonly local: LocalAliases },
): Promise<void> {
  const { core, report } = options;
  const { identity } = core.parts;
  for await (const stored of storedIdentities(options)) {
    if (!admits(stored)) continue;
    const entity = { ...withLocalAliases(stored, local), groupIds: groupsOf.get(stored.id) ?? [] };
    if (entity.policies.length + entity.groupIds.length > 0)
      for (const alias of stored.aliases) checkSpaces(options, alias, `the entity ${entity.name}`);
    if (own.size > 0)
      await makeRoom(options, (records) => yieldToEntity(records, entity, { own, restricted, report }));
    await core.run((transaction) => {
      const records = identity.records(transaction, core.namespace);
      for (const { mountUuid, name } of entity.aliases) {
        const other = records.entityByAlias(mountUuid, name);
        if (other && other.id !== entity.id)
          report.restrictionLost(
            `the alias ${name} of the entity ${entity.name}`,
            `the entity ${other.name} has the same alias, ignoring case`,
          );
      }
      // Names are case-insensitive here.
      const owner = records.entityByName(entity.name);
      const isTaken = owner !== undefined && owner.id !== entity.id;
      const name = isTaken ? substituteName(entity) : entity.name;
      if (isTaken)
        report.skipped(
          `the name of the entity ${entity.name}`,
          `another entity already has this name: it was renamed to ${name}`,
        );
      records.entities.save(records.entities.byId(entity.id), { ...entity, name });
    });
    if (core.takeOverwritten()) report.overwritten(`the entity ${entity.name}`);
    report.imported("entities");
  }
}

/** For an entity whose name is taken. */
export function substituteName({ id, name }: Entity): string {
  return `${name}_${id.slice(0, 8)}`;
}

/** Entities and groups of the last import that this cluster no longer has, by their IDs. */
async function deletedHere(options: IdentityImportOptions): Promise<Map<string, DeletedIdentity>> {
  const { core, vault } = options;
  const deleted = new Map<string, DeletedIdentity>();
  if (!vault.before) return deleted;
  const before = { ...options, vault: vault.before };
  const groups = await storedGroups(before);
  const graph = new GroupGraph(groups, await storedEnforcements(vault.before));
  const note = async (kind: "entities" | "groups", stored: Entity | Group) => {
    await core.run((transaction) => {
      const records = core.parts.identity.records(transaction, core.namespace);
      if (records[kind].byId(stored.id)) return;
      deleted.set(stored.id, {
        fingerprint: graph.fingerprint(stored),
        enforcements: graph.enforcementsOf(stored.id),
        successors: successorsOf(records, stored),
      });
    });
  };
  for (const { group } of groups) await note("groups", group);
  for await (const entity of storedIdentities(before)) await note("entities", entity);
  return deleted;
}

export async function storedGroups(options: IdentityImportOptions): Promise<StoredGroup[]> {
  const groups: StoredGroup[] = [];
  for await (const message of storedOf(options.vault.whole, `${options.prefix}packer/`, GROUP))
    groups.push({ group: groupOf(options, message), members: message.texts(5) });
  return groups;
}

/** The entities, without their groups. Aliases on local mounts are stored apart from their entity. */
export async function* storedIdentities(options: IdentityImportOptions): AsyncGenerator<Entity> {
  const { vault, prefix } = options;
  const local: Message[] = [];
  for await (const message of storedOf(vault.whole, `${prefix}packer/local-aliases/`, LOCAL_ALIASES))
    local.push(...message.messages(1));
  const localOf = Map.groupBy(local, (alias) => alias.text(2));
  for await (const message of entityMessages(vault, prefix))
    yield entityOf(options, message, localOf.get(message.text(2)) ?? []);
}

/** The entities as the old server stores them. */
export function entityMessages(vault: StoredVault, prefix: string): AsyncGenerator<Message> {
  return storedOf(vault.whole, `${prefix}packer/`, ENTITY);
}

/** The entities may not fit into memory, so each kind is read separately. */
async function* storedOf(vault: StoredVault, prefix: string, wanted: string): AsyncGenerator<Message> {
  for await (const [, bucket] of vault.entries(prefix))
    for (const { type, bytes } of itemsOf(bucket)) if (type === wanted) yield new Message(bytes);
}

function metadataOf(message: Message, number: number): Record<string, string> | null {
  return message.has(number) ? message.textMap(number) : null;
}

/** Empty if its mount is not imported. */
function aliasOf({ mounts, withAllAliases }: IdentityImportOptions, message: Message): Alias[] {
  const mount = mounts.get(message.text(4));
  if (!mount && !withAllAliases) return [];
  return [
    {
      id: message.text(1),
      name: message.text(7),
      mountAccessor: message.text(4),
      mountUuid: mount?.uuid ?? "",
      metadata: metadataOf(message, 6),
      customMetadata: metadataOf(message, 12),
      mergedFrom: message.texts(10),
      createdAtMs: message.timeMs(8),
      updatedAtMs: message.timeMs(9),
    },
  ];
}

function entityOf(options: IdentityImportOptions, message: Message, local: readonly Message[]): Entity {
  const aliases = new Map([...message.messages(1), ...local].map((alias) => [alias.text(1), alias]));
  return {
    id: message.text(2),
    name: message.text(3),
    metadata: metadataOf(message, 4),
    policies: message.texts(8),
    isDisabled: message.isSet(11),
    aliases: [...aliases.values()].flatMap((alias) => aliasOf(options, alias)),
    mergedIds: message.texts(7),
    groupIds: [],
    createdAtMs: message.timeMs(5),
    updatedAtMs: message.timeMs(6),
  };
}

function groupOf(options: IdentityImportOptions, message: Message): Group {
  const stored = message.message(11);
  const [alias] = stored ? aliasOf(options, stored) : [];
  return {
    id: message.text(1),
    name: message.text(2),
    type: message.text(12) === "external" ? "external" : "internal",
    metadata: metadataOf(message, 6),
    policies: message.texts(3),
    memberGroupIds: [],
    parentGroupIds: message.texts(4),
    modifyIndex: message.number(9),
    createdAtMs: message.timeMs(7),
    updatedAtMs: message.timeMs(8),
    ...(alias && { alias }),
  };
}

/**
 * Aliases that this cluster added to imported entities, directly or by a merge, by entity ID. A repeated
 * import keeps them, or their users would log in as new entities, without their policies and MFA
 * enforcements. `mergedFrom` names only entities of this cluster.
 */
type LocalAliases = ReadonlyMap<string, readonly Alias[]>;

/** The old server's entities at the last import, and now. */
type Sources = Readonly<Record<"before" | "now", () => AsyncIterable<Entity>>>;

/** Call before the records of the earlier import are hidden. */
async function localAliases({ core }: ImportPart, { before, now }: Sources): Promise<LocalAliases> {
  const added = new Map<string, readonly Alias[]>();
  for await (const stored of before()) {
    const { result: present } = await core.run((transaction) =>
      core.parts.identity.records(transaction, core.namespace).entities.byId(stored.id),
    );
    const aliases = present?.aliases.filter(({ id }) => !stored.aliases.some((one) => one.id === id)) ?? [];
    if (aliases.length > 0) added.set(stored.id, aliases);
  }
  if (added.size === 0) return added;
  // Holds only what these aliases name, since the old server's entities may not fit into memory.
  const own = new Set([...added.values()].flat().flatMap((one) => [one.id, loginOf(one), ...one.mergedFrom]));
  for (const source of [before, now])
    for await (const { id, mergedIds, aliases } of source()) {
      const logins = source === now ? aliases.map(loginOf) : [];
      for (const one of [id, ...mergedIds, ...aliases.map((alias) => alias.id), ...logins]) own.delete(one);
    }
  for (const [id, aliases] of added)
    added.set(
      id,
      aliases
        .filter((one) => own.has(one.id) && own.has(loginOf(one)))
        .map((one) => ({ ...one, mergedFrom: one.mergedFrom.filter((from) => own.has(from)) })),
    );
  return added;
}

/** Follows merges on the old server. An entity has one alias for each mount, and the old server's wins. */
function withLocalAliases(stored: Entity, local: LocalAliases): Entity {
  let entity = stored;
  for (const alias of [stored.id, ...stored.mergedIds].flatMap((id) => local.get(id) ?? [])) {
    if (entity.aliases.some(({ mountUuid }) => mountUuid === alias.mountUuid)) continue;
    const mergedIds = [...new Set([...entity.mergedIds, ...alias.mergedFrom])];
    entity = { ...entity, aliases: [...entity.aliases, alias], mergedIds };
  }
  return entity;
}

function loginOf({ mountUuid, name }: Alias): string {
  return `${mountUuid}/${name.toLowerCase()}`;
}

// An entity: a user or application, with the aliases by which auth methods know it.

import { isDeepStrictEqual } from "node:util";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { AccessGrant } from "../model/access-grant.ts";
import type { CallerAlias } from "../model/caller-identity.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { Metadata } from "./metadata.ts";

/** A user of one auth mount. */
export interface Alias extends CallerAlias {
  readonly mountUuid: string;
  readonly customMetadata: Metadata | null;
  /** The keys of `customMetadata` that a role has set, which apply only to the logins of such a role. */
  readonly roleKeys?: readonly string[] | undefined;
  /** Ids of entities that had this alias before a merge. */
  readonly mergedFrom: readonly string[];
  /** The external groups that its last login or renewal reported. Missing in records of earlier releases. */
  readonly groupIds?: readonly string[];
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
}

export interface Entity {
  readonly id: string;
  readonly name: string;
  readonly metadata: Metadata | null;
  /** Imported names keep Vault's spelling, so authorize with `unitedPolicies`. */
  readonly policies: readonly string[];
  readonly isDisabled: boolean;
  /** At most one for each mount. */
  readonly aliases: readonly Alias[];
  /** IDs of entities that were merged into this one. Their tokens now belong to this entity. */
  readonly mergedIds: readonly string[];
  /** IDs of imported entities that took over its aliases. An import that disables one disables it too. */
  readonly successorIds?: readonly string[];
  /** Groups of which it is a direct member. Deleted groups may still be among them. */
  readonly groupIds: readonly string[];
  /** Temporary access grants. The next change drops expired ones. Missing: none. */
  readonly grants?: readonly AccessGrant[];
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  /** When it last logged in or renewed a token, to the day. Missing in records of earlier releases. */
  readonly seenAtMs?: number;
}

export const DAY_MS = 86_400_000;

/** Records a login through an alias. Returns the same object within a day, unless the groups change. */
export function seenAt(
  entity: Entity,
  mountUuid: string,
  reported: readonly string[],
  nowMs: number,
): Entity {
  const alias = entity.aliases.find((one) => one.mountUuid === mountUuid);
  const groups = [...new Set(reported)].sort();
  const last = alias?.lastLogin;
  if (!alias || (last && nowMs - last.atMs < DAY_MS && isDeepStrictEqual(last.groups, groups))) return entity;
  const changed = { ...alias, lastLogin: { atMs: nowMs, groups } };
  return {
    ...entity,
    seenAtMs: nowMs,
    aliases: entity.aliases.map((one) => (one === alias ? changed : one)),
  };
}

/** The name to display. An entity with a generated name is named after its first alias. */
export function shownName({ name, aliases: [alias] }: Entity): string {
  if (!alias || !/^entity_[\da-f]+$/.test(name)) return name;
  if (!alias.mountAccessor.startsWith("auth_approle_")) return alias.name;
  // The name of an AppRole alias is the role ID, which is a credential.
  const role = alias.metadata?.role_name;
  return role === undefined ? name : `${role} (approle)`;
}

export const entityRecord = jsonRecord<Entity>("identity-entity", 1);

export function entityKey(namespace: string, id: string): string {
  return storageKey("identity", namespace, `entity/${id}`);
}

/** @param key of an entity or a group */
export function isEntityKey(key: string): boolean {
  return key.split("/", 3)[2] === "entity";
}

/** Maps the id of a merged entity to the entity that it was merged into. */
export function mergedKey(namespace: string, id: string): string {
  return storageKey("identity", namespace, `merged/${id}`);
}

/** Generated names are not checked for collisions, so they need enough entropy. */
export const NAME_BYTES = 8;

export function newEntity(nowMs: number, given: Partial<Entity> = {}): Entity {
  return {
    id: randomUuid(),
    name: `entity_${randomBytes(NAME_BYTES).toHex()}`,
    metadata: null,
    policies: [],
    isDisabled: false,
    aliases: [],
    mergedIds: [],
    groupIds: [],
    createdAtMs: nowMs,
    updatedAtMs: nowMs,
    ...given,
  };
}

export function newAlias(
  { accessor, uuid }: MountEntry,
  nowMs: number,
  given: Pick<Alias, "name"> & Partial<Alias>,
): Alias {
  return {
    id: randomUuid(),
    mountAccessor: accessor,
    mountUuid: uuid,
    metadata: null,
    customMetadata: null,
    mergedFrom: [],
    groupIds: [],
    createdAtMs: nowMs,
    updatedAtMs: nowMs,
    ...given,
  };
}

/**
 * The entity without its aliases on disabled auth methods, which a job deletes only after all of their
 * tokens. External groups and templates lapse with the alias.
 */
export function withEnabledAliases(entity: Entity, isDisabled: (mountUuid: string) => boolean): Entity {
  const aliases = entity.aliases.filter(({ mountUuid }) => !isDisabled(mountUuid));
  return aliases.length === entity.aliases.length ? entity : { ...entity, aliases };
}

/** The entity as the tokens of one login see it; the same object if its alias already has that metadata. */
export function withLoginAlias(entity: Entity, login: LoginAlias | undefined): Entity {
  const known = login && entity.aliases.find(({ mountAccessor }) => mountAccessor === login.mountAccessor);
  if (!known) return entity;
  const ofOperator = Object.entries(known.customMetadata ?? {}).filter(
    ([key]) => !known.roleKeys?.includes(key),
  );
  const changed = withReported({ ...known, customMetadata: Object.fromEntries(ofOperator) }, login);
  if (hasSameMetadata(known, changed)) return entity;
  return { ...entity, aliases: entity.aliases.map((each) => (each === known ? changed : each)) };
}

/** The alias with the metadata of a login and its role; the same object if they are unchanged. */
export function withReported(alias: Alias, reported: Omit<LoginAlias, "mountAccessor">): Alias {
  const metadata = orNull(reported.metadata);
  const customMetadata = orNull({ ...alias.customMetadata, ...reported.customMetadata });
  const newKeys = Object.keys(reported.customMetadata ?? {}).filter((key) => !alias.roleKeys?.includes(key));
  const changed = { ...alias, metadata, customMetadata };
  if (newKeys.length > 0) return { ...changed, roleKeys: [...(alias.roleKeys ?? []), ...newKeys] };
  return hasSameMetadata(alias, changed) ? alias : changed;
}

function hasSameMetadata(a: Alias, b: Alias): boolean {
  return isSame(a.metadata, b.metadata) && isSame(a.customMetadata, b.customMetadata);
}

function orNull(metadata: Metadata): Metadata | null {
  return Object.keys(metadata).length > 0 ? metadata : null;
}

function isSame(a: Metadata | null, b: Metadata | null): boolean {
  const [first, second] = [Object.entries(a ?? {}), b ?? {}];
  return (
    first.length === Object.keys(second).length && first.every(([name, value]) => second[name] === value)
  );
}

// A group of entities and groups. Operators set members of an internal group, logins of an external one.
import { randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { ROOT_POLICY, resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { type Alias, type Entity, NAME_BYTES } from "./entity.ts";
import type { Metadata } from "./metadata.ts";

export interface Group {
  readonly id: string;
  readonly name: string;
  readonly type: "internal" | "external";
  readonly metadata: Metadata | null;
  /** Imported names keep Vault's spelling, so authorize with `unitedPolicies`. */
  readonly policies: readonly string[];
  /** Groups whose members inherit this group's policies. */
  readonly memberGroupIds: readonly string[];
  readonly parentGroupIds: readonly string[];
  /** The name by which an auth method reports an external group. */
  readonly alias?: Alias;
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
  /** Number of writes. Missing in older records, where it counts as 1. */
  readonly modifyIndex?: number;
}

export const groupRecord = jsonRecord<Group>("identity-group", 1);

export function groupKey(namespace: string, id: string): string {
  return storageKey("identity", namespace, `group/${id}`);
}

/** With entity "", the prefix of all direct members. */
export function memberKey(namespace: string, groupId: string, entityId: string): string {
  return storageKey("identity-index", namespace, `member/${groupId}/${entityId}`);
}

export function newGroup(nowMs: number, given: Partial<Group> = {}): Group {
  return {
    id: randomUuid(),
    name: `group_${randomBytes(NAME_BYTES).toHex()}`,
    type: "internal",
    metadata: null,
    policies: [],
    memberGroupIds: [],
    parentGroupIds: [],
    createdAtMs: nowMs,
    updatedAtMs: nowMs,
    modifyIndex: 0,
    ...given,
  };
}

/** Set with every change of a group. */
export function changeOf({ modifyIndex = 1 }: Group, nowMs: number): Partial<Group> {
  return { updatedAtMs: nowMs, modifyIndex: modifyIndex + 1 };
}

export interface GroupsOfEntity {
  readonly direct: readonly Group[];
  /** All ancestors of the direct groups. */
  readonly inherited: readonly Group[];
}

/**
 * Whether the entity is still in a group that its record lists. External membership is reported by the mount
 * of the group's alias, and lapses when the alias is deleted or moves to another group or mount.
 */
export function isHeldBy({ aliases }: Pick<Entity, "aliases">): (group: Group) => boolean {
  const reported = aliases.map(({ groupIds }) => groupIds && new Set(groupIds));
  return ({ id, type, alias }) => {
    if (type === "internal") return true;
    const at = aliases.findIndex(({ mountUuid }) => mountUuid === alias?.mountUuid);
    return at >= 0 && reported[at]?.has(id) !== false;
  };
}

/** @param read returns undefined for a deleted group */
export function groupsAbove(
  entity: Pick<Entity, "groupIds" | "aliases">,
  read: (id: string) => Group | undefined,
): GroupsOfEntity {
  const isHeld = isHeldBy(entity);
  const direct = entity.groupIds.flatMap((id) => {
    const group = read(id);
    return group && isHeld(group) ? [group] : [];
  });
  return { direct, inherited: groupsHolding(direct, read) };
}

/** The parents of these groups, at any distance. */
export function groupsHolding(direct: readonly Group[], read: (id: string) => Group | undefined): Group[] {
  const seen = new Set(direct.map(({ id }) => id));
  const inherited: Group[] = [];
  const waiting = direct.flatMap(({ parentGroupIds }) => parentGroupIds);
  for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
    if (seen.has(id)) continue;
    seen.add(id);
    const group = read(id);
    if (!group) continue;
    inherited.push(group);
    waiting.push(...group.parentGroupIds);
  }
  return inherited;
}

/** Policies of an entity and its groups, normalized and sorted. Never `root`, even if it was imported. */
export function unitedPolicies(own: readonly string[], { direct, inherited }: GroupsOfEntity): string[] {
  const all = [...direct, ...inherited].flatMap(({ policies }) => policies);
  return [...new Set([...own, ...all].map(resolvePolicyName))].filter((name) => name !== ROOT_POLICY).sort();
}

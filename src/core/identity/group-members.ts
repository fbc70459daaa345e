// The members of a group. An entity's record lists its groups, and an index lists the members of a group. So
// a login that joins an external group writes no record that other logins also write.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import type { JobEntry, JobKind } from "../state/job-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { type Group, groupsHolding } from "./group.ts";
import type { Identity } from "./identity.ts";
import type { IdentityRecords } from "./identity-records.ts";

/** How many members are removed from a deleted group in one transaction. */
const BATCH = 100;
/** Clients send the whole member list, and each change rewrites an entity and an index key. */
const BYTES_PER_MEMBER = 2048;

/** Sets the direct members to `wanted`. @throws VaultError invalid_request for an unknown entity */
export async function setMembers(
  records: IdentityRecords,
  groupId: string,
  wanted: readonly string[],
): Promise<void> {
  const before = new Set(await records.allMembersOf(groupId));
  const after = new Set(wanted);
  const changed = [...before.symmetricDifference(after)];
  records.transaction.extraBytes = changed.length * BYTES_PER_MEMBER;
  records.transaction.sizeAdvice = `this request adds or removes ${changed.length} members, whose entities do not fit in one write; change them in several requests`;
  await records.changeEach(changed, (id) => (after.has(id) ? join : leave)(records, groupId, id));
}

function join(records: IdentityRecords, groupId: string, entityId: string): void {
  const entity = records.entities.byId(entityId);
  if (!entity) throwInvalid(`invalid entity ID ${JSON.stringify(entityId)}`);
  records.entities.save(entity, { ...entity, groupIds: [...entity.groupIds, groupId] });
}

function leave(records: IdentityRecords, groupId: string, entityId: string): void {
  const entity = records.entities.byId(entityId);
  if (!entity) return;
  const groupIds = entity.groupIds.filter((id) => id !== groupId);
  records.entities.save(entity, { ...entity, groupIds });
}

/** Sets the member groups to `wanted`. @returns the updated group @throws VaultError */
export async function withMemberGroups(
  records: IdentityRecords,
  group: Group,
  wanted: readonly string[],
): Promise<Group> {
  const [before, after] = [new Set(group.memberGroupIds), new Set(wanted)];
  await records.changeEach(before.difference(after), (id) => {
    const member = records.groups.byId(id);
    if (!member) return;
    const parentGroupIds = member.parentGroupIds.filter((parent) => parent !== group.id);
    records.groups.save(member, { ...member, parentGroupIds });
  });
  const added = after.difference(before);
  // A group usually has far fewer ancestors than descendants, and a new group has none.
  const ancestors = added.size > 0 ? groupsHolding([group], (id) => records.groups.byId(id)) : [];
  const ancestorIds = new Set(ancestors.map(({ id }) => id));
  await records.changeEach(added, (id) => {
    const member = records.groups.byId(id);
    if (!member) throwInvalid(`invalid member group ID ${JSON.stringify(id)}`);
    if (id === group.id) throwInvalid(`member group ID ${JSON.stringify(id)} is same as the ID of the group`);
    if (ancestorIds.has(id)) {
      throwInvalid(`cyclic relationship detected for member group ID ${JSON.stringify(id)}`);
    }
    records.groups.save(member, { ...member, parentGroupIds: [...member.parentGroupIds, group.id] });
  });
  return { ...group, memberGroupIds: [...after] };
}

export const GROUP_REMOVAL = "identity-group-removal";
type LeavingState = { namespace: string; groupId: string };

/** Removes a deleted group from its members' records. Not urgent: a deleted group grants nothing. */
export class LeavingMembers implements JobKind<LeavingState> {
  readonly name = GROUP_REMOVAL;
  readonly #identity: Identity;

  constructor(identity: Identity) {
    this.#identity = identity;
  }

  async step({ state }: JobEntry<LeavingState>, transaction: Transaction): Promise<LeavingState | undefined> {
    const records = this.#identity.records(transaction, state.namespace);
    return (await removeSomeMembers(records, state.groupId)) ? undefined : state;
  }
}

/** @returns whether none are left */
export async function removeSomeMembers(records: IdentityRecords, groupId: string): Promise<boolean> {
  const members = await records.someMembersOf(groupId, BATCH);
  records.transaction.extraBytes = MAX_EXTRA_BYTES;
  for (const id of members) {
    if (records.transaction.isStepFull) return false;
    leave(records, groupId, id);
  }
  return members.length < BATCH;
}

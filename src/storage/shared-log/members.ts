// Computes the members after each entry. With a shared store there are no votes, so changes take effect
// immediately, without a joint configuration.
import { assert } from "#lib/base/assert.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { applyChange } from "#raft/core/confchange/changer.ts";
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import { decodeConfChange, encodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import { isJoint, type Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";

const LEAVE_JOINT: ConfChange = { transition: "auto", steps: [], context: EMPTY_BYTES };

/** @returns the members after the change, or why it is rejected */
export function changedMembers(members: Membership, change: ConfChange): Membership | string {
  const outcome = applyChange(members, change);
  if (!outcome.ok) return outcome.rejection;
  return isJoint(outcome.membership) ? changedMembers(outcome.membership, LEAVE_JOINT) : outcome.membership;
}

/** @param entries committed ones */
export function membersAfter(members: Membership, entries: readonly Entry[]): Membership {
  let now = members;
  for (const { kind, data } of entries) {
    if (kind !== "conf-change") continue;
    const change = decodeConfChange(data);
    assert(change !== undefined, "a committed configuration change cannot be decoded");
    const next = changedMembers(now, change);
    if (typeof next !== "string") now = next;
  }
  return now;
}

/** A new leader's first entries: one without data, and in a new cluster one that adds it as first member. */
export function entriesOfTerm(
  first: Pick<Entry, "term" | "index">,
  members: Membership,
  leader: number,
): readonly Entry[] {
  const opening: Entry = { ...first, kind: "data", data: EMPTY_BYTES };
  if (members.voters.length > 0) return [opening];
  const steps = [{ action: "add-voter" as const, nodeId: leader }];
  const data = encodeConfChange({ transition: "auto", steps, context: EMPTY_BYTES });
  return [opening, { term: first.term, index: first.index + 1, kind: "conf-change", data }];
}

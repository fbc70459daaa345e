// Membership arithmetic: computes the membership that a configuration change leads to (Raft paper §6, thesis
// §4). Pure: an impossible change is returned as a rejection, and an accepted one keeps the invariants of
// `brokenInvariant`.
import { type ConfChange, type ConfChangeStep, transitionOf } from "./conf-change.ts";
import { isJoint, type Membership, MembershipDraft } from "./membership.ts";

export type ChangeOutcome =
  | {
      readonly ok: true;
      readonly membership: Membership;
      /** Members from before the change; every other one of the new membership starts without history. */
      readonly kept: ReadonlySet<number>;
    }
  | { readonly ok: false; readonly rejection: string };

/** Applies `change` by the transition that it asks for. */
export function applyChange(current: Membership, change: ConfChange): ChangeOutcome {
  const kind = transitionOf(change);
  switch (kind) {
    case "leave-joint":
      return leaveJoint(current);
    case "simple":
      return simpleChange(current, change.steps);
    case "enter-joint":
    case "enter-joint-auto-leave":
      return enterJoint(current, kind === "enter-joint-auto-leave", change.steps);
  }
}

/** Changes at most one voter directly: old and new majorities then always overlap. */
export function simpleChange(current: Membership, steps: readonly ConfChangeStep[]): ChangeOutcome {
  if (isJoint(current)) return reject("can't apply simple config change in joint config");
  const draft = new MembershipDraft(current);
  if (!draft.apply(steps)) return reject("removed all voters");
  const outcome = finish(draft);
  if (outcome.ok && differences(current.voters, outcome.membership.voters) > 1) {
    return reject("more than one voter changed without entering joint config");
  }
  return outcome;
}

/** Keeps the present voters as the outgoing half and applies `steps` to the incoming one. */
export function enterJoint(
  current: Membership,
  autoLeave: boolean,
  steps: readonly ConfChangeStep[],
): ChangeOutcome {
  if (isJoint(current)) return reject("config is already joint");
  if (current.voters.length === 0) return reject("can't make a zero-voter config joint");
  const draft = new MembershipDraft({ ...current, votersOutgoing: current.voters });
  if (!draft.apply(steps)) return reject("removed all voters");
  draft.autoLeave = autoLeave;
  return finish(draft);
}

/** Drops the outgoing half; its members stay only if the incoming half names them. */
export function leaveJoint(current: Membership): ChangeOutcome {
  if (!isJoint(current)) return reject("can't leave a non-joint config");
  const draft = new MembershipDraft(current);
  draft.leave();
  return finish(draft);
}

/** Why `membership` is invalid, or `undefined`. */
export function brokenInvariant(membership: Membership): string | undefined {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = membership;
  for (const id of learnersNext) {
    if (!votersOutgoing.includes(id)) return `${id} is to become a learner but is no outgoing voter`;
    if (learners.includes(id)) return `${id} is to become a learner but already is one`;
  }
  for (const id of learners) {
    if (votersOutgoing.includes(id)) return `${id} is both learner and outgoing voter`;
    if (voters.includes(id)) return `${id} is both learner and voter`;
  }
  if (isJoint(membership)) return undefined;
  if (autoLeave) return "nothing to leave outside a joint configuration";
  return undefined;
}

function finish(draft: MembershipDraft): ChangeOutcome {
  const membership = draft.membership();
  const broken = brokenInvariant(membership);
  return broken === undefined ? { ok: true, membership, kept: draft.kept } : reject(broken);
}

function reject(rejection: string): ChangeOutcome {
  return { ok: false, rejection };
}

/** How many IDs are in one list but not the other. */
function differences(left: readonly number[], right: readonly number[]): number {
  const missing = left.filter((id) => !right.includes(id));
  const added = right.filter((id) => !left.includes(id));
  return missing.length + added.length;
}

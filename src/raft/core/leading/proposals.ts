// Accepts or rejects proposals. None is dropped silently.
import { assert } from "#lib/base/assert.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { applyChange } from "../confchange/changer.ts";
import { decodeConfChange } from "../confchange/conf-change-codec.ts";
import { isJoint } from "../confchange/membership.ts";
import type { ProposedEntry } from "../entry.ts";
import { send } from "../state/outbox.ts";
import type { RaftState } from "../state/raft-state.ts";
import { appendAsLeader } from "./leader-log.ts";
import { broadcastAppend } from "./replication.ts";

/**
 * Appends `entries`, or forwards them to the leader, or drops them; all together.
 * @param from the node that proposed them first: the leader is told, however many nodes forwarded them
 */
export function propose(
  state: RaftState,
  entries: readonly ProposedEntry[],
  from: number = state.id,
): ProposalOutcome {
  assert(entries.length > 0, "an empty proposal");
  const tooLarge = entries.some(({ data }) => data.length > state.options.maxEntryBytes);
  if (tooLarge) return dropped("entry-too-large");
  return state.role === "leader" ? proposeAsLeader(state, entries) : forward(state, entries, from);
}

function forward(state: RaftState, entries: readonly ProposedEntry[], from: number): ProposalOutcome {
  const { leader } = state;
  if (state.role !== "follower" || leader === 0) return dropped("no-leader");
  if (!state.options.proposalForwarding) return dropped("not-leader");
  send(state, { kind: "propose", from, to: leader, entries });
  return { kind: "forwarded", leader };
}

function proposeAsLeader(state: RaftState, entries: readonly ProposedEntry[]): ProposalOutcome {
  // A leader that was removed keeps leading until the removal reaches every member, but accepts no proposals.
  if (state.tracker.progressOf(state.id) === undefined) return dropped("not-a-member");
  if (state.transferee !== 0) return dropped("transferring");
  const firstIndex = state.log.lastIndex + 1;
  let pendingConfIndex = state.pendingConfIndex;
  let rejectedChange: string | undefined;
  const accepted = entries.map((entry, offset): ProposedEntry => {
    if (entry.kind === "data") return entry;
    const rejection = rejectChange(state, entry.data, pendingConfIndex);
    if (rejection === undefined) {
      pendingConfIndex = firstIndex + offset;
      return entry;
    }
    // An empty entry replaces the change, so that the other entries keep their indexes.
    rejectedChange = rejection;
    return { kind: "data", data: EMPTY_BYTES };
  });
  if (!appendAsLeader(state, accepted)) return dropped("uncommitted-limit");
  state.pendingConfIndex = pendingConfIndex;
  broadcastAppend(state);
  const lastIndex = firstIndex + entries.length - 1;
  return { kind: "appended", term: state.term, firstIndex, lastIndex, rejectedChange };
}

/**
 * Why a change must not enter the log now. At most one may be between log and membership, or two leaders
 * might count different quorums. The flaw of the published single-server algorithm (Ongaro, raft-dev, 2015)
 * cannot occur: a change takes effect only when it is applied, so only after this term's first entry, before
 * it in the log, is committed.
 */
function rejectChange(state: RaftState, data: Uint8Array, pendingConfIndex: number): string | undefined {
  const change = decodeConfChange(data);
  if (change === undefined) return "the configuration change cannot be decoded";
  if (!state.options.validateConfChanges) return undefined;
  if (pendingConfIndex > state.log.applied) {
    return `a change may be pending up to index ${pendingConfIndex}, applied is ${state.log.applied}`;
  }
  const joint = isJoint(state.tracker.membership);
  const leaves = change.steps.length === 0;
  if (joint && !leaves) return "the joint configuration must be left first";
  if (!joint && leaves) return "there is no joint configuration to leave";
  // No other change is pending, so it will apply to this membership, where a rejection stops all nodes.
  const outcome = applyChange(state.tracker.membership, change);
  return outcome.ok ? undefined : outcome.rejection;
}

function dropped(reason: DropReason): ProposalOutcome {
  return { kind: "dropped", reason };
}

/**
 * `no-leader`: none is known. `not-leader`: another node leads. `not-a-member`: this leader was removed.
 * `transferring`: leadership is being handed over. `uncommitted-limit`: too much data waits to be committed.
 * `change-refused`: the configuration change does not fit the present membership.
 */
export type DropReason =
  | "no-leader"
  | "not-leader"
  | "not-a-member"
  | "transferring"
  | "entry-too-large"
  | "uncommitted-limit"
  | "change-refused";

/**
 * The immediate outcome of a proposal. `appended` is no promise: only its index in `Ready.committedEntries`,
 * with the same term, proves that it was committed.
 */
export type ProposalOutcome =
  | {
      readonly kind: "appended";
      readonly term: number;
      readonly firstIndex: number;
      readonly lastIndex: number;
      /** Why a configuration change among the entries was replaced by an empty entry. */
      readonly rejectedChange: string | undefined;
    }
  /** On its way to the leader; nothing reports whether it arrives. */
  | { readonly kind: "forwarded"; readonly leader: number }
  | { readonly kind: "dropped"; readonly reason: DropReason; readonly detail?: string };

// A membership takes effect once a node knows it to be committed. Without a leader to say so, the node with
// the longest log could keep asking for the former majority, while it denies its vote to all who know better.
import type { Voters } from "../confchange/membership.ts";
import { protectsLeader } from "../roles/elections.ts";
import { becomeFollower } from "../roles/transitions.ts";
import type { RaftState } from "../state/raft-state.ts";
import type { EntryId } from "../unstable.ts";

/** A node's last applied entry, and the voters as of that entry. */
export interface AppliedVoters extends EntryId, Voters {
  readonly senderTerm: number;
}

/** `undefined` while a snapshot replaces the log. */
export function appliedVoters({
  log,
  appliedMembership,
  term: senderTerm,
}: RaftState): AppliedVoters | undefined {
  const { voters, votersOutgoing } = appliedMembership;
  const term = log.term(log.applied);
  return term === undefined ? undefined : { index: log.applied, term, senderTerm, voters, votersOutgoing };
}

/** Commits what a peer has applied, if this log has it and the voters differ. */
export function learnVoters(state: RaftState, peer: AppliedVoters): void {
  const { log, tracker, options } = state;
  if (state.role === "leader" || protectsLeader(state) || isSame(peer, tracker.membership)) return;
  if (peer.index <= log.committed || !log.matches(peer)) return;
  if (peer.senderTerm > state.term + options.maxTermJump) return;
  // A campaign under the former voters must end, and a leader of an earlier term may lack these entries.
  becomeFollower(state, Math.max(state.term, peer.senderTerm), 0);
  log.commitTo(peer.index);
}

function isSame(a: Voters, b: Voters): boolean {
  return a.voters.join() === b.voters.join() && a.votersOutgoing.join() === b.votersOutgoing.join();
}

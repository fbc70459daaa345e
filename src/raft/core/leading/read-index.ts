// Reads without writing to the log (thesis §6.4): the leader notes its commit index and proves, by a round of
// heartbeats, that it was still leader when the read came.

import { jointCommitted } from "../quorum.ts";
import { send } from "../state/outbox.ts";
import type { RaftState } from "../state/raft-state.ts";
import type { ReadRequest } from "../state/read-queue.ts";
import { hasCommittedInTerm } from "./leader-log.ts";
import { broadcastHeartbeat, sendHeartbeats } from "./replication.ts";

/** All members are asked after this long. The current tick may be almost over. */
const LATE_TICKS = 2;

/** Leader: accepts a read. False when too many are waiting already. */
export function acceptRead(state: RaftState, request: ReadRequest): boolean {
  if (state.reads.full) return false;
  // Before its term's first commit a leader may not know all entries that were acknowledged before.
  if (hasCommittedInTerm(state)) serveRead(state, request);
  else state.reads.postpone(request);
  return true;
}

/** Leader: the term has its first commit, so postponed reads may go on. */
export function releasePostponedReads(state: RaftState): void {
  if (!hasCommittedInTerm(state)) return;
  for (const request of state.reads.takePostponed()) serveRead(state, request);
}

/** Leader: counts a member's response to a round of heartbeats. */
export function handleReadRound(state: RaftState, from: number, round: number): void {
  state.reads.acknowledge(from, round);
  const confirmed = state.reads.quorumRound(state.tracker.membership);
  state.reads.noteFastest(confirmed, state.tracker.membership);
  for (const { request, index } of state.reads.confirm(confirmed)) respondToRead(state, request, index);
}

function serveRead(state: RaftState, request: ReadRequest): void {
  const index = state.log.committed;
  if (state.tracker.isSoleVoter(state.id) || isConfirmedByAsker(state, request)) {
    respondToRead(state, request, index);
  } else if (state.options.broadcastsReads || request.from !== state.id || state.reads.fastest.length === 0) {
    state.reads.wait({ request, index, round: broadcastHeartbeat(state) });
  } else {
    const round = sendHeartbeats(state, state.reads.fastest);
    state.reads.wait({ request, index, round, lateAtTick: state.ticks + LATE_TICKS });
  }
}

/** Both were in this term after the read began. If they are a quorum, no later leader existed by then. */
function isConfirmedByAsker(state: RaftState, { from, askedInTerm }: ReadRequest): boolean {
  if (askedInTerm !== state.term) return false;
  return jointCommitted(state.tracker.membership, (id) => Number(id === state.id || id === from)) > 0;
}

function respondToRead(state: RaftState, { from, context }: ReadRequest, index: number): void {
  if (from === state.id) {
    state.readStates.push({ context, index });
  } else {
    send(state, {
      kind: "read-index-response",
      from: state.id,
      to: from,
      term: state.term,
      context,
      index,
    });
  }
}

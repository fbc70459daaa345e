// Time, as ticks that the embedding counts. Ticks it could not count (a pause, a stall) are reported as a gap
// and never replayed: they prove nothing about the other nodes.
import { broadcastHeartbeat } from "../leading/replication.ts";
import { abandonTransfer, handOverIfReluctant } from "../leading/transfer.ts";
import type { RaftState } from "../state/raft-state.ts";
import { isPromotable, tryCampaign } from "./elections.ts";
import { becomeFollower } from "./transitions.ts";

export function tick(state: RaftState, ticks: number): void {
  elapse(state, ticks);
  if (state.role === "leader") tickLeader(state);
  else tickElection(state);
}

/** This many ticks have passed. Work that is due because of them waits for the next `tick`. */
export function elapse(state: RaftState, ticks: number): void {
  state.ticks += ticks;
  state.electionElapsed += ticks;
  state.heartbeatElapsed += ticks;
}

/**
 * Time passed that was not counted. A follower waits a whole timeout again before it campaigns, but does not
 * claim to have heard its leader lately.
 */
export function tickGap(state: RaftState): void {
  state.electionElapsed = 0;
  if (state.role === "leader") {
    state.heartbeatElapsed = 0;
    broadcastHeartbeat(state);
  } else {
    state.leaderHeard = false;
  }
}

export function ticksUntilDue(state: RaftState): number {
  if (state.role !== "leader") return ticksUntilCampaign(state);
  const heartbeat = ticksUntilHeartbeat(state);
  const check = state.electionTicks - state.electionElapsed;
  // A check that will pass can wait for the heartbeat.
  return check >= heartbeat || (state.transferee === 0 && state.tracker.quorumActive()) ? heartbeat : check;
}

function ticksUntilCampaign(state: RaftState): number {
  // A reluctant node waits longer: better suited nodes have had a whole timeout to campaign.
  const left = state.randomizedElectionTicks * (state.reluctant ? 2 : 1) - state.electionElapsed;
  return left > 0 || isPromotable(state) ? left : Number.POSITIVE_INFINITY;
}

function ticksUntilHeartbeat(state: RaftState): number {
  return Math.min(state.heartbeatTicks - state.heartbeatElapsed, state.reads.lateAtTick - state.ticks);
}

function tickElection(state: RaftState): void {
  if (ticksUntilCampaign(state) > 0) return;
  state.electionElapsed = 0;
  if (!awaitsOnlyOwnVote(state)) tryCampaign(state, state.options.preVote ? "pre-vote" : "vote");
}

/** A sole voter wins once its vote is durable. Another term would only wait for the disk again. */
function awaitsOnlyOwnVote({ id, role, tracker }: RaftState): boolean {
  return role === "candidate" && tracker.isSoleVoter(id) && tracker.voteResult() === "pending";
}

function tickLeader(state: RaftState): void {
  if (state.electionElapsed >= state.electionTicks) {
    state.electionElapsed = 0;
    if (state.options.checkQuorum) checkQuorum(state);
    abandonTransfer(state);
  }
  if (state.role !== "leader" || ticksUntilHeartbeat(state) > 0) return;
  state.heartbeatElapsed = 0;
  broadcastHeartbeat(state);
  handOverIfReluctant(state);
}

/** A leader without an active quorum steps down: another may lead already (thesis §6.2). */
function checkQuorum(state: RaftState): void {
  if (!state.tracker.quorumActive()) becomeFollower(state, state.term, 0);
  state.tracker.forgetActivity(state.id);
}

// Handles members' responses to appends: how far their logs agree, what that commits, and what is sent next.
import type { MessageOf } from "../message.ts";
import type { RaftState } from "../state/raft-state.ts";
import type { Progress } from "../tracker/progress.ts";
import { commitAsLeader } from "./leader-log.ts";
import { handleReadRound, releasePostponedReads } from "./read-index.ts";
import { broadcastCommit, sendAppend, sendReminder } from "./replication.ts";
import { continueTransfer } from "./transfer.ts";

export function handleAppendResponse(
  state: RaftState,
  progress: Progress,
  response: MessageOf<"append-response">,
): void {
  progress.recentlyActive = true;
  if (response.rejected) handleRejection(state, progress, response);
  else handleAcceptance(state, progress, response);
}

export function handleHeartbeatResponse(
  state: RaftState,
  progress: Progress,
  response: MessageOf<"heartbeat-response">,
): void {
  progress.recentlyActive = true;
  probeMember(state, progress, response.from);
  handleReadRound(state, response.from, response.round);
}

/** Appends to the member may have been lost: the response to this one, even if empty, shows its position. */
function probeMember(state: RaftState, progress: Progress, member: number): void {
  const isProbed = progress.state === "probe";
  if (isProbed && progress.flowPaused && !state.options.repeatsProbes) {
    sendReminder(state, member, progress);
    return;
  }
  progress.flowPaused = false;
  if (isProbed || progress.match < state.log.lastIndex) sendAppend(state, member, true);
}

/**
 * Finds the next index to probe. Terms in a log only grow, so where the leader's term is above the one that
 * the member reported, the logs cannot agree: at most one probe per term is needed (Raft paper §5.3, end).
 */
function handleRejection(
  state: RaftState,
  progress: Progress,
  { from, index, hintIndex, hintTerm }: MessageOf<"append-response">,
): void {
  const hint = hintTerm > 0 ? state.log.findConflictByTerm(hintIndex, hintTerm).index : hintIndex;
  if (!progress.reject(index, hint)) return;
  if (progress.state === "replicate") progress.becomeProbe();
  sendAppend(state, from, true);
}

function handleAcceptance(
  state: RaftState,
  progress: Progress,
  { from, index }: MessageOf<"append-response">,
): void {
  // An acknowledgement of `match` itself is not stale if it confirms a probe.
  const probed = progress.state === "probe" && progress.match === index;
  if (!progress.acknowledge(index) && !probed) return;
  resumeFlow(state, progress, index);
  const isPeer = from !== state.id;
  if (commitAsLeader(state)) {
    releasePostponedReads(state);
    broadcastCommit(state);
  } else if (state.options.promptCommits && isPeer && progress.canBumpCommit(state.log.committed)) {
    // The member may not know of the last commit; a heartbeat would tell it too, but later.
    sendAppend(state, from, true);
  }
  // The window has free slots again: fill it.
  if (isPeer) while (sendAppend(state, from, false)) {}
  continueTransfer(state, from);
}

function resumeFlow(state: RaftState, progress: Progress, index: number): void {
  switch (progress.state) {
    case "probe":
      progress.becomeReplicate();
      return;
    case "replicate":
      progress.inflights.freeThrough(index);
      return;
    case "snapshot":
      // Whichever snapshot it has installed, replication can continue from the log.
      if (progress.match + 1 >= state.log.firstIndex) progress.becomeReplicate();
  }
}

// A follower: obeys the leader, and forwards requests to it that only a leader can serve.
import type { Message, MessageOf } from "../message.ts";
import { send } from "../state/outbox.ts";
import type { RaftState } from "../state/raft-state.ts";
import { tryCampaign } from "./elections.ts";
import { handleAppend, handleHeartbeat, handleSnapshot } from "./follower-log.ts";

export function stepFollower(state: RaftState, message: Message): void {
  switch (message.kind) {
    case "append":
    case "heartbeat":
    case "snapshot":
      followLeader(state, message);
      return;
    case "timeout-now":
      tryCampaign(state, "transfer");
      return;
    case "transfer-leader":
      forwardTransfer(state, message.transferee);
      return;
    case "read-index":
      forwardRead(state, message);
      return;
    case "read-index-response":
      // No heartbeat may bring this commit index. Up to an entry of this term, the log is the leader's.
      if (state.log.term(message.index) === message.term) state.log.commitTo(message.index);
      state.readStates.push({ context: message.context, index: message.index });
      return;
    default:
      // Responses to an earlier leadership or candidacy.
      return;
  }
}

/** A message that only the leader of this term can have sent. */
export function followLeader(
  state: RaftState,
  message: MessageOf<"append" | "heartbeat" | "snapshot">,
): void {
  state.electionElapsed = 0;
  state.leaderHeard = true;
  state.leader = message.from;
  if (message.kind === "append") handleAppend(state, message);
  else if (message.kind === "heartbeat") handleHeartbeat(state, message);
  else handleSnapshot(state, message);
}

/** False when no leader is known. */
export function forwardTransfer(state: RaftState, transferee: number): boolean {
  if (state.leader === 0) return false;
  send(state, { kind: "transfer-leader", from: state.id, to: state.leader, term: state.term, transferee });
  return true;
}

/** Forwards a request to the leader. False when none is known. */
export function forwardRead(state: RaftState, read: { from: number; context: number }): boolean {
  if (state.leader === 0) return false;
  const { from, context } = read;
  send(state, {
    kind: "read-index",
    from,
    to: state.leader,
    context,
    ...(from === state.id && { askedInTerm: state.term }),
  });
  return true;
}

/** Stops waiting for the leader: its connection broke. The node no longer rejects votes on its behalf. */
export function forgetLeader(state: RaftState): boolean {
  if (state.role !== "follower" || state.leader === 0) return false;
  state.leader = 0;
  return true;
}

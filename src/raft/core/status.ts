// A node's state for observers: metrics, autopilot, the operator's commands.
import type { RaftState } from "./state/raft-state.ts";

export type MemberStatus = Readonly<ReturnType<typeof membersOf>[number]>;

export type Status = Readonly<ReturnType<typeof statusOf>>;

export function statusOf(state: RaftState) {
  const { log, tracker } = state;
  return {
    id: state.id,
    term: state.term,
    vote: state.vote,
    role: state.role,
    leader: state.leader,
    transferee: state.transferee,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    /** Entries up to here are known to be durable on this node; 0 while a snapshot is being installed. */
    stableIndex: log.unstable.snapshot === undefined ? log.unstable.offset - 1 : 0,
    committed: log.committed,
    applied: log.applied,
    uncommittedBytes: state.uncommittedBytes,
    membership: tracker.membership,
    /** Ascending by ID; empty unless this node leads. */
    members: state.role === "leader" ? membersOf(state) : [],
  };
}

function membersOf({ tracker }: RaftState) {
  return tracker.members.flatMap((id) => {
    const progress = tracker.progressOf(id);
    if (progress === undefined) return [];
    const { match, next, state, learner, paused, recentlyActive, pendingSnapshot, inflights } = progress;
    return [
      {
        id,
        match,
        next,
        state,
        learner,
        paused,
        recentlyActive,
        pendingSnapshot,
        inflightMessages: inflights.count,
        inflightBytes: inflights.bytes,
        inflightFull: inflights.full,
      },
    ];
  });
}

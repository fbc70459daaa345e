// Messages from a leader to its members: appends, snapshots for members that are too far behind, heartbeats.
// Members are always visited in ascending order of ID.
import { assert } from "#lib/base/assert.ts";
import { type Entry, payloadBytes } from "../entry.ts";
import type { MessageOf } from "../message.ts";
import { send } from "../state/outbox.ts";
import type { RaftState } from "../state/raft-state.ts";
import type { Progress } from "../tracker/progress.ts";

const NO_ENTRIES: readonly Entry[] = Object.freeze([]);

/**
 * Sends `to` the entries that it lacks, unless its flow is paused. Returns whether anything was sent. Without
 * `evenIfEmpty`, a message that would carry only the commit index is not sent.
 */
export function sendAppend(state: RaftState, to: number, evenIfEmpty: boolean): boolean {
  const progress = state.tracker.progressOf(to);
  if (progress === undefined || progress.paused) return false;
  const previousIndex = progress.next - 1;
  const previousTerm = state.log.term(previousIndex);
  if (previousTerm === undefined) return sendSnapshot(state, to, progress);
  // With a full window only an empty append goes out: should all in flight be lost, its response shows it.
  const full = progress.state === "replicate" && progress.inflights.full;
  const entries = full ? NO_ENTRIES : state.log.entriesFrom(progress.next, state.options.maxMessageBytes);
  if (entries === undefined) return evenIfEmpty && sendSnapshot(state, to, progress);
  if (entries.length === 0 && !evenIfEmpty) return false;
  sendAfter(state, to, progress, { previousIndex, previousTerm, entries });
  return true;
}

/** Asks a member that has not responded to its probe how far its log goes; the probe may be in flight. */
export function sendReminder(state: RaftState, to: number, progress: Progress): void {
  const previousIndex = progress.next - 1;
  const previousTerm = state.log.term(previousIndex);
  if (previousTerm === undefined) sendSnapshot(state, to, progress);
  else sendAfter(state, to, progress, { previousIndex, previousTerm, entries: NO_ENTRIES });
}

function sendAfter(
  state: RaftState,
  to: number,
  progress: Progress,
  place: Pick<MessageOf<"append">, "previousIndex" | "previousTerm" | "entries">,
): void {
  const commit = state.log.committed;
  send(state, { kind: "append", from: state.id, to, term: state.term, ...place, commit });
  progress.sentEntries(place.entries.length, payloadBytes(place.entries));
  progress.sentCommit(commit);
}

export function broadcastAppend(state: RaftState): void {
  for (const id of state.tracker.members) if (id !== state.id) sendAppend(state, id, true);
}

/** Announces a configuration change to all immediately: a removed member may get no further heartbeat. */
export function broadcastCommit(state: RaftState): void {
  const isChanging = state.pendingConfIndex > state.log.applied;
  if (state.options.promptCommits || isChanging) broadcastAppend(state);
  else broadcastEntries(state);
}

/** Sends entries to members that lack some, and nothing to the others. */
export function broadcastEntries(state: RaftState): void {
  for (const id of state.tracker.members) if (id !== state.id) sendAppend(state, id, false);
}

/** Begins a round of heartbeats to all members and returns it. */
export function broadcastHeartbeat(state: RaftState): number {
  state.reads.askedAll();
  return sendHeartbeats(state, state.tracker.members);
}

/** Begins a round of heartbeats and returns it. */
export function sendHeartbeats(state: RaftState, members: readonly number[]): number {
  const round = state.reads.beginRound();
  for (const to of members) {
    const progress = state.tracker.progressOf(to);
    if (to === state.id || progress === undefined) continue;
    // Beyond `match` the member's log may differ: it must not commit what it happens to have there.
    const commit = Math.min(progress.match, state.log.committed);
    send(state, { kind: "heartbeat", from: state.id, to, term: state.term, commit, round });
    progress.sentCommit(commit);
  }
  return round;
}

function sendSnapshot(state: RaftState, to: number, progress: Progress): boolean {
  // Waiting for a member that does not respond would only delay compaction.
  if (!progress.recentlyActive) return false;
  const snapshot = state.log.snapshot();
  if (snapshot === undefined) return false;
  assert(snapshot.index > 0, "a snapshot covers nothing");
  progress.becomeSnapshot(snapshot.index);
  send(state, { kind: "snapshot", from: state.id, to, term: state.term, snapshot });
  return true;
}

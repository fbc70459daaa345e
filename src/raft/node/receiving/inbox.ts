// Handles peers' batches: their notes, and Raft's messages, after checks by what the transport knows.
import { malformation } from "#raft/core/inputs/message-check.ts";
import type { Message, MessageOf } from "#raft/core/message.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { NodeObserver, NodeRole, PeerBatch } from "../ports.ts";
import type { Readiness } from "../timing/readiness.ts";
import type { SnapshotPulls } from "./snapshot-pulls.ts";

export interface InboxOptions {
  readonly id: number;
  readonly raw: RawNode;
  readonly pulls: SnapshotPulls;
  readonly readiness: Readiness;
  readonly observer: NodeObserver;
  readonly role: () => NodeRole;
}

export interface Arrival {
  readonly nowMs: number;
  /** The longest time for which this process itself may have delayed the batch. */
  readonly latenessMs: number;
}

export class Inbox {
  readonly #options: InboxOptions;

  constructor(options: InboxOptions) {
    this.#options = options;
  }

  heartbeatLeaves(round: number, nowMs: number): void {
    this.#options.readiness.roundTrips.leaves(round, nowMs);
  }

  receive(from: number, { messages, note }: PeerBatch, arrival: Arrival): void {
    const { raw, readiness, observer, role } = this.#options;
    if (note.appliedVoters) raw.learnVoters(note.appliedVoters);
    for (const message of messages) this.#step(from, message, arrival);
    readiness.heard(from, note, from === role().leader);
    observer.noteHeard(from, note);
  }

  #step(from: number, message: Message, arrival: Arrival): void {
    const { raw, pulls, observer } = this.#options;
    if (message.from !== from) {
      // A read forwarded by a follower that is no longer the leader's: the asking node will ask again.
      if (message.kind === "read-index") return;
      observer.alarm({ kind: "forged-sender", peer: from, detail: `it speaks as ${message.from}` });
      return;
    }
    if (message.kind === "heartbeat-response") this.#measure(message, arrival);
    if (message.kind === "snapshot" && this.#mustPull(message)) {
      pulls.offer(message);
      return;
    }
    const rejection = raw.step(message);
    if (rejection?.kind === "malformed") {
      observer.alarm({ kind: "malformed", peer: from, detail: rejection.detail });
    } else if (rejection?.kind === "term-jump") {
      observer.alarm({
        kind: "term-jump",
        peer: from,
        detail: `from ${rejection.ownTerm} to ${rejection.term}`,
      });
    }
  }

  /** The core handles all other offers itself: they are stale, redundant or implausible. */
  #mustPull(message: MessageOf<"snapshot">): boolean {
    const { id, raw, role } = this.#options;
    if (message.to !== id || message.term < role().term || malformation(message) !== undefined) return false;
    return raw.lacks(message.snapshot);
  }

  #measure({ from, round }: MessageOf<"heartbeat-response">, { nowMs, latenessMs }: Arrival): void {
    const { readiness } = this.#options;
    const tookMs = readiness.roundTrips.responded(from, round, nowMs);
    if (tookMs !== undefined) readiness.measuredRoundTrip(from, Math.max(0, tookMs - latenessMs), nowMs);
  }
}

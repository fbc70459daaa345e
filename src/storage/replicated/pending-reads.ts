// Linearizable reads (ReadIndex, thesis §6.4), on the leader or on a follower that queries it. All reads of a
// turn share one round of heartbeats; while `MAX_ROUNDS` are in flight, further reads wait for the next.
import type { ReadRequest } from "../ordered-log.ts";
import type { OutcomeListener } from "./pending-proposals.ts";

interface PendingRead {
  readonly listener: OutcomeListener;
  readonly gate: number;
}

interface Round {
  readonly reads: readonly PendingRead[];
  readonly startedAtMs: number;
}

interface ConfirmedRound extends Round {
  readonly index: number;
}

/** More concurrent rounds than this would only add messages. */
const MAX_ROUNDS = 4;

export interface PendingReadsOptions {
  readonly readIndex: () => ReadRequest;
  readonly nowMs: () => number;
}

export class PendingReads {
  readonly #options: PendingReadsOptions;
  #queued: PendingRead[] = [];
  /** By context, in the order in which they began. */
  readonly #rounds = new Map<number, Round>();
  /** Confirmed, but the state has not reached the index yet; ascending. */
  #confirmed: ConfirmedRound[] = [];

  constructor(options: PendingReadsOptions) {
    this.#options = options;
  }

  get size(): number {
    let size = this.#queued.length;
    for (const { reads } of this.#rounds.values()) size += reads.length;
    for (const { reads } of this.#confirmed) size += reads.length;
    return size;
  }

  /** Whether confirmed reads are waiting for the state to catch up. */
  get awaitsState(): boolean {
    return this.#confirmed.length > 0;
  }

  /** Whether confirmed reads need entries after `committed`. */
  awaitsCommit(committed: number): boolean {
    return (this.#confirmed.at(-1)?.index ?? 0) > committed;
  }

  add(listener: OutcomeListener, gate: number): void {
    this.#queued.push({ listener, gate });
  }

  /** Whether `submit` would start a round. */
  get canSubmit(): boolean {
    return this.#queued.length > 0 && this.#rounds.size < MAX_ROUNDS;
  }

  /** Starts a round for this turn's reads. */
  submit(): void {
    if (!this.canSubmit) return;
    const reads = this.#queued;
    this.#queued = [];
    this.#begin(reads);
  }

  /** A quorum has confirmed the round: reads may continue once `index` is applied. */
  confirmed(context: number, index: number, applied: number): void {
    if (!this.#rounds.has(context)) return;
    // A confirmed round also confirms all earlier ones, whose responses may be lost.
    for (const [started, round] of this.#rounds) {
      this.#rounds.delete(started);
      if (index <= applied) respondToAll(round.reads, true);
      else this.#confirmed.push({ ...round, index });
      if (started === context) return;
    }
  }

  applied(index: number): void {
    while (this.#confirmed[0] !== undefined && this.#confirmed[0].index <= index) {
      respondToAll(this.#confirmed.shift()?.reads ?? [], true);
    }
  }

  /**
   * On a follower, fails reads that wait too long: the request or response may be lost with a connection, and
   * then another node should serve the read.
   * @param limitMs how long a read waits at most
   */
  tick(limitMs: number): void {
    const beforeMs = this.#options.nowMs() - limitMs;
    for (const [context, { reads, startedAtMs }] of this.#rounds) {
      if (startedAtMs > beforeMs) break;
      this.#rounds.delete(context);
      respondToAll(reads, false);
    }
    while (this.#confirmed[0] !== undefined && this.#confirmed[0].startedAtMs <= beforeMs) {
      respondToAll(this.#confirmed.shift()?.reads ?? [], false);
    }
    // The awaited commit index comes with the next heartbeat; a round brings it immediately.
    if (this.awaitsState && this.#rounds.size === 0) this.#begin([]);
  }

  /** Role or term changed: all waiting reads must be retried, perhaps on another node. */
  rejectAll(): void {
    respondToAll(this.#queued, false);
    this.#queued = [];
    for (const { reads } of this.#rounds.values()) respondToAll(reads, false);
    this.#rounds.clear();
    for (const { reads } of this.#confirmed) respondToAll(reads, false);
    this.#confirmed = [];
  }

  #begin(reads: readonly PendingRead[]): void {
    const { readIndex, nowMs } = this.#options;
    const outcome = readIndex();
    if (outcome.kind === "pending") this.#rounds.set(outcome.context, { reads, startedAtMs: nowMs() });
    else respondToAll(reads, false);
  }
}

function respondToAll(reads: readonly PendingRead[], isOpen: boolean): void {
  for (const { listener, gate } of reads) listener.gate(gate, isOpen);
}

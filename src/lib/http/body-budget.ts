// A memory budget, shared by all threads, for the large bodies of requests in flight. When it is exhausted,
// requests queue with their bodies unread, which applies backpressure to clients.

import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import { AdmissionQueue } from "#lib/queues/admission-queue.ts";
import { QueueHost } from "#lib/queues/queue-host.ts";
import { ABANDONED } from "#lib/queues/queue-observer.ts";
import { MAX_WAIT_MS, SWEEP_MS } from "#lib/queues/waiting-line.ts";

/** Returns the bytes to the budget. Idempotent. */
export type Release = () => void;

/** In KiB, so that 32 bits are enough. */
const TAKEN = 0;
/** Counts releases. */
const RETURNS = 1;
const WORDS = 2;

const KIB = 1024;

export interface BodyBudgetOptions {
  /** Created by `memory`, and shared by all threads. */
  readonly memory: SharedArrayBuffer;
  readonly bytes: number;
  /** Bodies also count toward its budget for all clients. */
  readonly host?: QueueHost;
  readonly waitMs?: number;
}

export class BodyBudget {
  readonly #words: Int32Array;
  readonly #kib: number;
  readonly #waitMs: number;
  readonly #host: QueueHost;
  /** Only the first in line competes with other threads for the bytes. */
  readonly #queue: AdmissionQueue;
  #waiting = 0;

  constructor({ memory, bytes, host = new QueueHost(), waitMs = MAX_WAIT_MS }: BodyBudgetOptions) {
    this.#words = new Int32Array(memory);
    this.#kib = Math.floor(bytes / KIB);
    this.#waitMs = waitMs;
    this.#host = host;
    this.#queue = new AdmissionQueue(host, { name: "large_body", maxWaitMs: waitMs, maxRunning: () => 1 });
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(WORDS * Int32Array.BYTES_PER_ELEMENT);
  }

  /**
   * A body larger than the budget takes all of it. @param isGone whether the client has disconnected
   * @param bufferedBytes how much of it can arrive while it waits
   * @throws VaultError too_many_requests
   */
  take(bytes: number, isGone: () => boolean, bufferedBytes = 0): MaybePromise<Release> {
    const kib = this.#sizeOf(bytes);
    if (this.#waiting === 0 && this.#tryTake(kib)) return this.#releaseOf(kib);
    this.#waiting++;
    const endsAtMs = this.#host.monotonicMs() + this.#waitMs;
    const remainingMs = (): number => (isGone() ? 0 : Number.POSITIVE_INFINITY);
    return this.#queue
      .run({ line: "", bytes: bufferedBytes, remainingMs }, () => this.#inTurn(kib, endsAtMs, isGone))
      .finally(() => this.#waiting--);
  }

  /** For forwarded bytes, which have already arrived. @returns `undefined` if they do not fit */
  takeNow(bytes: number): Release | undefined {
    const kib = this.#sizeOf(bytes);
    return this.#tryTake(kib) ? this.#releaseOf(kib) : undefined;
  }

  /** Counts a body that `takeNow` had no room for. @returns the client's error */
  refuse(): VaultError {
    const detail = "the leader cannot accept another large request at the moment";
    return this.#host.refuse("forwarded_body", { reason: "memory", detail });
  }

  static usedBytes(memory: SharedArrayBuffer): number {
    return Atomics.load(new Int32Array(memory), TAKEN) * KIB;
  }

  async #inTurn(kib: number, endsAtMs: number, isGone: () => boolean): Promise<Release> {
    for (;;) {
      const seen = Atomics.load(this.#words, RETURNS);
      if (isGone()) throw this.#host.refuse("large_body", ABANDONED);
      if (this.#tryTake(kib)) return this.#releaseOf(kib);
      const leftMs = endsAtMs - this.#host.monotonicMs();
      if (leftMs <= 0) throw this.#usedUp();
      await Atomics.waitAsync(this.#words, RETURNS, seen, Math.min(leftMs, SWEEP_MS)).value;
    }
  }

  #sizeOf(bytes: number): number {
    return Math.min(this.#kib, Math.ceil(bytes / KIB));
  }

  #tryTake(kib: number): boolean {
    for (;;) {
      const taken = Atomics.load(this.#words, TAKEN);
      if (taken + kib > this.#kib) return false;
      if (Atomics.compareExchange(this.#words, TAKEN, taken, taken + kib) === taken) return true;
    }
  }

  #releaseOf(kib: number): Release {
    this.#host.budget.take("work", kib * KIB);
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.#host.budget.release("work", kib);
      Atomics.sub(this.#words, TAKEN, kib);
      Atomics.add(this.#words, RETURNS, 1);
      Atomics.notify(this.#words, RETURNS);
    };
  }

  #usedUp(): VaultError {
    const mib = Math.floor(this.#kib / KIB);
    const detail = `the limit of ${mib} MiB for concurrent large requests is reached`;
    return this.#host.refuse("large_body", { reason: "timeout", detail, waitedMs: this.#waitMs });
  }
}

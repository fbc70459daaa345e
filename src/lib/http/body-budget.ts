// A memory budget, shared by all threads, for the large bodies of requests in flight. When it is exhausted,
// requests queue with their bodies unread, which applies backpressure to clients.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";

/** Returns the bytes to the budget. Idempotent. */
export type Release = () => void;

/** In KiB, so that 32 bits are enough. */
const TAKEN = 0;
/** Counts releases. */
const RETURNS = 1;
const WORDS = 2;

const KIB = 1024;
/**
 * Parsing and serving a body takes up to five times its size. This budget keeps a 130 MiB node below the
 * usual container limit of 512 MiB.
 */
const BUDGET_BYTES = 48 * KIB * KIB;
const WAIT_MS = 30_000;
/** Each waiting request holds a connection. */
const MAX_WAITING = 1024;
/** Enough for some of the requests ahead to finish. */
const RETRY_AFTER_SECONDS = 5;

export interface BodyBudgetOptions {
  /** Created by `memory`, and shared by all threads. */
  readonly memory: SharedArrayBuffer;
  readonly bytes?: number;
  readonly waitMs?: number;
}

export class BodyBudget {
  readonly #words: Int32Array;
  readonly #kib: number;
  readonly #waitMs: number;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor({ memory, bytes = BUDGET_BYTES, waitMs = WAIT_MS }: BodyBudgetOptions) {
    this.#words = new Int32Array(memory);
    this.#kib = Math.floor(bytes / KIB);
    this.#waitMs = waitMs;
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(WORDS * Int32Array.BYTES_PER_ELEMENT);
  }

  /**
   * A body larger than the budget takes all of it. @param isGone whether the client has disconnected
   * @throws VaultError too_many_requests if the wait times out
   */
  take(bytes: number, isGone: () => boolean): MaybePromise<Release> {
    const kib = this.#sizeOf(bytes);
    if (this.#waiting === 0 && this.#tryTake(kib)) return this.#releaseOf(kib);
    if (this.#waiting >= MAX_WAITING) throw this.#usedUp();
    this.#waiting++;
    const endsAtMs = performance.now() + this.#waitMs;
    const turn = this.#last.then(() => this.#inTurn(kib, endsAtMs, isGone)).finally(() => this.#waiting--);
    this.#last = turn.catch(() => {});
    return turn;
  }

  /** For bytes already received. @returns `undefined` if they do not fit */
  takeNow(bytes: number): Release | undefined {
    const kib = this.#sizeOf(bytes);
    return this.#tryTake(kib) ? this.#releaseOf(kib) : undefined;
  }

  /** All waits are equally long, so no request times out before those ahead of it. */
  async #inTurn(kib: number, endsAtMs: number, isGone: () => boolean): Promise<Release> {
    for (;;) {
      const seen = Atomics.load(this.#words, RETURNS);
      if (isGone()) throw new VaultError("invalid_request", "the request body ended early");
      if (this.#tryTake(kib)) return this.#releaseOf(kib);
      const leftMs = endsAtMs - performance.now();
      if (leftMs <= 0) throw this.#usedUp();
      await Atomics.waitAsync(this.#words, RETURNS, seen, leftMs).value;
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
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      Atomics.sub(this.#words, TAKEN, kib);
      Atomics.add(this.#words, RETURNS, 1);
      Atomics.notify(this.#words, RETURNS);
    };
  }

  #usedUp(): VaultError {
    const mib = Math.floor(this.#kib / KIB);
    return new VaultError(
      "too_many_requests",
      `the limit of ${mib} MiB for concurrent large requests is reached: try again in ${RETRY_AFTER_SECONDS} seconds`,
      { headers: { "Retry-After": String(RETRY_AFTER_SECONDS) } },
    );
  }
}

// One budget for the large bodies that a node holds, until their requests are answered. Who finds it used up
// waits for his turn, and his client with him, as nothing of the body is read before. All threads share it.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";

/** Ends the hold on a part of the budget. A second call has no effect. */
export type Release = () => void;

/** In KiB, so that 32 bits are enough. */
const TAKEN = 0;
/** How often something was given back. */
const RETURNS = 1;
const WORDS = 2;

const KIB = 1024;
/**
 * Parsed and answered, a body takes up to five times its bytes. With this budget a node of 130 MiB stays
 * below the 512 MiB that containers usually have.
 */
export const BUDGET_BYTES = 48 * KIB * KIB;
const WAIT_MS = 30_000;
/** Each waits with a connection of its own. */
const MAX_WAITING = 1024;
/** By then some of those that are in front have their answers. */
const RETRY_AFTER_SECONDS = 5;

export interface BodyBudgetOptions {
  /** Made by `memory`, for all threads. */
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
   * A body that is larger than the budget takes all of it.
   * @param isGone the client has left: its turn passes to the next one
   * @throws VaultError too_many_requests after a while without a turn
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

  /** For bytes that are there already. @returns `undefined` when they have no room */
  takeNow(bytes: number): Release | undefined {
    const kib = this.#sizeOf(bytes);
    return this.#tryTake(kib) ? this.#releaseOf(kib) : undefined;
  }

  /** All wait equally long, so nobody's time ends before that of those in front. */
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

// Helpers for waiting: timers that can be aborted, increasing intervals after failures, and a limit for
// concurrent tasks.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs } from "#lib/base/backoff.ts";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";

/** At most 24 days, since an earlier renewal does no harm. Never rejects. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await delay(Math.min(ms, MAX_TIMER_MS), undefined, { signal }).catch(() => undefined);
}

/** Each interval is twice the last one, minus up to a random quarter: agents do not retry all at once. */
export class Backoff {
  #minMs: number;
  #maxMs: number;
  readonly #random: () => number;
  #nextMs: number;

  constructor(minMs: number, maxMs: number, random: () => number = Math.random) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#random = random;
    this.#nextMs = minMs;
  }

  next(): number {
    const ms = this.#nextMs;
    // Doubles the last interval with its jitter, so that agents drift further apart.
    const doubled = backoffMs(2, { firstMs: ms, maxMs: this.#maxMs });
    this.#nextMs = Math.max(doubled * (1 - this.#random() / 4), this.#minMs);
    return ms;
  }

  /** Applies from the next interval. */
  useLimits(minMs: number, maxMs: number): void {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#nextMs = Math.min(Math.max(this.#nextMs, minMs), maxMs);
  }

  reset(): void {
    this.#nextMs = this.#minMs;
  }
}

/** How long a request counts toward a limit. The server waits 30 seconds for a database that hangs. */
export const COUNTED_REQUEST_MS = 2000;

/** Runs at most `most` tasks at a time. Urgent tasks are started before others. */
export class Limiter {
  readonly #urgent: (() => void)[] = [];
  readonly #waiting: (() => void)[] = [];
  readonly #countedMs: number;
  #free: number;

  /** @param countedMs a longer task frees its slot, so that one that hangs does not delay the others */
  constructor(most: number, countedMs = MAX_TIMER_MS) {
    this.#free = most;
    this.#countedMs = countedMs;
  }

  async run<T>(task: () => Promise<T>, isUrgent = false): Promise<T> {
    const queue = isUrgent ? this.#urgent : this.#waiting;
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => queue.push(resolve));
    let hasSlot = true;
    const release = (): void => {
      if (!hasSlot) return;
      hasSlot = false;
      const next = this.#urgent.shift() ?? this.#waiting.shift();
      if (next) next();
      else this.#free++;
    };
    const timer = setTimeout(release, this.#countedMs).unref();
    try {
      return await task();
    } finally {
      clearTimeout(timer);
      release();
    }
  }
}

// A clock that a test moves. Every turn of the consensus moves the monotonic clock by a millisecond, so that waiting
// code continues; log time only moves when a test says so.
import type { Clock } from "#lib/base/clock.ts";

/** 2026-01-02T03:04:05Z, which is easy to read in expected answers. */
export const START_MS = Date.UTC(2026, 0, 2, 3, 4, 5);

export class TestClock implements Clock {
  #logMs = START_MS;
  #monotonicMs = 1000;
  /** By which the time of day is ahead of log time. */
  #aheadMs = 0;
  readonly #sleepers: { atMs: number; wake: () => void }[] = [];

  wallMs(): number {
    return this.#logMs + this.#aheadMs;
  }

  monotonicMs(): number {
    return this.#monotonicMs;
  }

  /** Log time decides about TTLs. */
  logTimeMs(): number {
    return this.#logMs;
  }

  /** Whether anything is waiting for time to pass. */
  get isAwaited(): boolean {
    return this.#sleepers.length > 0;
  }

  advanceSeconds(seconds: number): void {
    this.advanceMs(seconds * 1000);
  }

  advanceMs(ms: number): void {
    this.#logMs += ms;
    this.tick(ms);
  }

  /** Moves only the time of day, as after the sleep of a machine, or the correction of its clock. */
  jumpWallSeconds(seconds: number): void {
    this.#aheadMs += seconds * 1000;
  }

  /** Moves only the monotonic clock. */
  tick(ms = 1): void {
    this.#monotonicMs += ms;
    const due = this.#sleepers.filter((sleeper) => sleeper.atMs <= this.#monotonicMs);
    for (const sleeper of due) {
      this.#sleepers.splice(this.#sleepers.indexOf(sleeper), 1);
      sleeper.wake();
    }
  }

  /** Resolves when the monotonic clock has moved by `ms`; at once when `signal` aborts. */
  readonly pause = (ms: number, signal?: AbortSignal): Promise<void> => {
    return new Promise((resolve) => {
      if (signal?.aborted) return resolve();
      const wake = (): void => {
        signal?.removeEventListener("abort", abort);
        resolve();
      };
      const sleeper = { atMs: this.#monotonicMs + ms, wake };
      const abort = (): void => {
        this.#sleepers.splice(this.#sleepers.indexOf(sleeper), 1);
        resolve();
      };
      this.#sleepers.push(sleeper);
      signal?.addEventListener("abort", abort, { once: true });
    });
  };
}

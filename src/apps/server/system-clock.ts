import type { Clock, Pause } from "#lib/base/clock.ts";

/** The machine's clocks. The monotonic one has the same zero on every thread. */
export const systemClock: Clock = {
  wallMs: () => Date.now(),
  monotonicMs: () => Number(process.hrtime.bigint() / 1000n) / 1000,
};

/** Unlike Node's promise timers, an abort creates no exception with a costly stack. */
export function pauseWith(startTimer: (done: () => void, ms: number) => NodeJS.Timeout): Pause {
  return (ms, signal) =>
    new Promise((resolve) => {
      if (signal?.aborted) {
        resolve();
        return;
      }
      const done = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const timer = startTimer(done, ms);
      signal?.addEventListener("abort", done);
    });
}

/** Does not keep the process alive. */
export const pause: Pause = pauseWith((done, ms) => setTimeout(done, ms).unref());

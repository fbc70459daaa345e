// Aligns a thread's timers so that an idle thread wakes once for all: a wakeup costs far more than their
// work.
import { performance } from "node:perf_hooks";

const WAKEUP_MS = 250;
/** Tolerance, so that a delay of whole intervals set just after a wakeup is not extended by another. */
const LATE_MS = 20;

interface Interval {
  readonly wakeups: number;
  readonly run: () => void;
}

const intervals = new Set<Interval>();
let timer: NodeJS.Timeout | undefined;
/** Wakeups due since the thread started. */
let elapsed = 0;

/** @returns `ms` extended to the next wakeup; short delays are unchanged */
export function alignedDelayMs(ms: number): number {
  if (ms < WAKEUP_MS) return ms;
  const nowMs = performance.now();
  return Math.ceil((nowMs + ms - LATE_MS) / WAKEUP_MS) * WAKEUP_MS - nowMs;
}

function wakeUp(): void {
  const before = elapsed;
  elapsed = Math.round(performance.now() / WAKEUP_MS);
  timer = setTimeout(wakeUp, alignedDelayMs(WAKEUP_MS)).unref();
  // A busy thread skips some wakeups.
  for (const { wakeups, run } of [...intervals]) {
    if (Math.floor(elapsed / wakeups) > Math.floor(before / wakeups)) run();
  }
}

/** Like an unreferenced `setInterval`, but may first fire early. @returns a function that stops it */
export function alignedInterval(ms: number, run: () => void): () => void {
  if (ms % WAKEUP_MS !== 0) {
    const own = setInterval(run, ms).unref();
    return () => clearInterval(own);
  }
  const interval = { wakeups: ms / WAKEUP_MS, run };
  intervals.add(interval);
  timer ??= setTimeout(wakeUp, alignedDelayMs(WAKEUP_MS)).unref();
  return () => {
    intervals.delete(interval);
    if (intervals.size > 0) return;
    clearTimeout(timer);
    timer = undefined;
  };
}

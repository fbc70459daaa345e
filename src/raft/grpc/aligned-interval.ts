// Aligns a thread's timers so that an idle thread wakes once for all: a wakeup costs far more than their
// work.
import { performance } from "node:perf_hooks";

const WAKEUP_MS = 250;
/** Tolerance for timers that fire a little early or late. */
const TOLERANCE_MS = 20;

interface Interval {
  readonly ms: number;
  readonly run: () => void;
  dueMs: number;
}

const intervals = new Set<Interval>();
let timer: NodeJS.Timeout | undefined;

/** @returns `ms` extended to the next wakeup; short delays are unchanged */
export function alignedDelayMs(ms: number): number {
  if (ms < WAKEUP_MS) return ms;
  const nowMs = performance.now();
  return Math.ceil((nowMs + ms - TOLERANCE_MS) / WAKEUP_MS) * WAKEUP_MS - nowMs;
}

function nextMultipleOf(ms: number): number {
  return (Math.floor((performance.now() + TOLERANCE_MS) / ms) + 1) * ms;
}

function sleepUntilDue(): void {
  clearTimeout(timer);
  if (intervals.size === 0) return;
  const dueMs = intervals.values().reduce((first, { dueMs }) => Math.min(first, dueMs), Infinity);
  timer = setTimeout(wakeUp, Math.max(0, dueMs - performance.now())).unref();
}

/** A busy thread skips the runs that it has missed. */
function wakeUp(): void {
  const latestMs = performance.now() + TOLERANCE_MS;
  const due = [...intervals].filter(({ dueMs }) => dueMs <= latestMs);
  for (const interval of due) interval.dueMs = nextMultipleOf(interval.ms);
  sleepUntilDue();
  for (const { run } of due) run();
}

/** Like an unreferenced `setInterval`, but may first fire early. @returns a function that stops it */
export function alignedInterval(ms: number, run: () => void): () => void {
  if (ms % WAKEUP_MS !== 0) {
    const own = setInterval(run, ms).unref();
    return () => clearInterval(own);
  }
  const interval = { ms, run, dueMs: nextMultipleOf(ms) };
  intervals.add(interval);
  sleepUntilDue();
  return () => {
    intervals.delete(interval);
    sleepUntilDue();
  };
}

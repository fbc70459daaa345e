// Splits long work into slices, so that the other requests of a thread are served in between.
import { noteThreadProgress } from "#lib/base/thread-progress.ts";

const SLICE_MS = 10;
/** For all resumed slices of one turn. Otherwise a thousand jobs would block timers and sockets for 10 s. */
const TURN_MS = 50;

const waiting: (() => void)[] = [];
let turnEndsAtMs: number | undefined;

/** Scheduled once for each waiting job. Resumes the one that has waited longest. */
function resumeNext(): void {
  const nowMs = performance.now();
  if (turnEndsAtMs === undefined) {
    turnEndsAtMs = nowMs + TURN_MS;
    setImmediate(() => {
      turnEndsAtMs = undefined;
    });
  }
  if (nowMs < turnEndsAtMs) waiting.shift()?.();
  else setImmediate(resumeNext);
}

/** Resolves in a later turn that has time left for long work. */
export function nextSlice(): Promise<void> {
  noteThreadProgress();
  setImmediate(resumeNext);
  return new Promise((resolve) => waiting.push(resolve));
}

/** Await it between the steps of the work. It only waits when the current slice is used up. */
export type Pause = () => Promise<void> | undefined;

/** @param onResume may throw to abandon the work */
export function timeSlices(onResume?: () => void): Pause {
  let untilMs = performance.now() + SLICE_MS;
  const yieldThread = async (): Promise<void> => {
    await nextSlice();
    onResume?.();
    untilMs = performance.now() + SLICE_MS;
  };
  return () => (performance.now() < untilMs ? undefined : yieldThread());
}

export async function mapInSlices<T, R>(items: readonly T[], map: (item: T, at: number) => R): Promise<R[]> {
  const pause = timeSlices();
  const results: R[] = [];
  for (const [at, item] of items.entries()) {
    await pause();
    results.push(map(item, at));
  }
  return results;
}

/** For checks of a caller's policies, each of which can take milliseconds. */
export async function filterInSlices<T>(items: readonly T[], isKept: (item: T) => boolean): Promise<T[]> {
  const pause = timeSlices();
  const kept: T[] = [];
  for (const item of items) {
    await pause();
    if (isKept(item)) kept.push(item);
  }
  return kept;
}

/** For signature checks, which take milliseconds with some keys. */
export async function findInSlices<T>(
  items: readonly T[],
  isWanted: (item: T) => boolean,
): Promise<T | undefined> {
  const pause = timeSlices();
  for (const item of items) {
    await pause();
    if (isWanted(item)) return item;
  }
  return undefined;
}

const SORTED_AT_ONCE = 4096;

/** A stable merge sort, for hundreds of thousands of items. */
export function sortInSlices<T>(items: readonly T[], compare: (one: T, other: T) => number): Promise<T[]> {
  const pause = timeSlices();
  const sort = async (from: number, to: number): Promise<T[]> => {
    await pause();
    if (to - from <= SORTED_AT_ONCE) return items.slice(from, to).sort(compare);
    const middle = Math.floor((from + to) / 2);
    const [left, right] = [await sort(from, middle), await sort(middle, to)];
    const merged: T[] = [];
    let [inLeft, inRight] = [0, 0];
    while (inLeft < left.length && inRight < right.length) {
      if (merged.length % SORTED_AT_ONCE === 0) await pause();
      const isLeft = compare(left[inLeft] as T, right[inRight] as T) <= 0;
      merged.push((isLeft ? left[inLeft++] : right[inRight++]) as T);
    }
    return merged.concat(left.slice(inLeft), right.slice(inRight));
  };
  return sort(0, items.length);
}

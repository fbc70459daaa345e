// Verifies the checksums of the state's tables over and over, to find damage in records that nobody reads.
import { setTimeout as delay } from "node:timers/promises";
import { DiskError } from "#storage/disk/disk.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { hasCorruptTable } from "#storage/level/table-damage.ts";

/** A thousandth of a core for the tables, and another for the log. */
const PAUSE_FACTOR = 1000;
export const MIN_ROUND_PAUSE_MS = 5000;
/** A frozen process must not pause for hours afterward. */
const MAX_PAUSE_MS = 10_000;

export function scrubPauseMs(workedMs: number): number {
  return Math.min(PAUSE_FACTOR * workedMs, MAX_PAUSE_MS);
}

export async function scrubTables(store: () => LevelStore, signal: AbortSignal): Promise<void> {
  let startedMs = performance.now();
  const pause = async (leastMs = 0): Promise<void> => {
    const earnedMs = scrubPauseMs(performance.now() - startedMs);
    await delay(Math.max(leastMs, earnedMs), undefined, { signal, ref: false });
    startedMs = performance.now();
  };
  while (!signal.aborted) {
    try {
      await pause(MIN_ROUND_PAUSE_MS);
      await hasCorruptTable(store(), pause);
    } catch (error) {
      // Another state may have replaced the directory.
      if (!signal.aborted && !(error instanceof DiskError)) throw error;
    }
  }
}

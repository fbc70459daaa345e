import type { Pause } from "#lib/base/clock.ts";

/** Slower than doubling, because a client waits for the check that follows the end. */
const GROWTH = 1.3;
const MAX_PAUSE_MS = 100;

export interface Patience {
  readonly pause: Pause;
  readonly leftMs: () => number;
}

/** Polls `isOver` with exponential backoff. @returns false on timeout */
export async function waitUntil(
  isOver: () => boolean | Promise<boolean>,
  { pause, leftMs }: Patience,
): Promise<boolean> {
  for (let check = 1; !(await isOver()); check++) {
    if (leftMs() <= 0) return false;
    await pause(Math.min(Math.floor(GROWTH ** check), MAX_PAUSE_MS));
  }
  return true;
}

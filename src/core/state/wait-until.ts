import type { Pause } from "#lib/base/clock.ts";

const MIN_CHECK_INTERVAL_MS = 2;
const MAX_CHECK_INTERVAL_MS = 100;

export interface Patience {
  readonly pause: Pause;
  readonly leftMs: () => number;
}

/** Polls `isOver` with exponential backoff. @returns false on timeout */
export async function waitUntil(
  isOver: () => boolean | Promise<boolean>,
  { pause, leftMs }: Patience,
): Promise<boolean> {
  for (
    let checkMs = MIN_CHECK_INTERVAL_MS;
    !(await isOver());
    checkMs = Math.min(checkMs * 2, MAX_CHECK_INTERVAL_MS)
  ) {
    if (leftMs() <= 0) return false;
    await pause(checkMs);
  }
  return true;
}

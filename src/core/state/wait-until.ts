import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";

const CHECKS: Backoff = { firstMs: 2, maxMs: 100 };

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
    await pause(backoffMs(check, CHECKS));
  }
  return true;
}

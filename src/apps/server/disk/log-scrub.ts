// Verifies the Raft log over and over, because a running node rarely reads it back.
import { setTimeout as delay } from "node:timers/promises";
import type { LogDamage } from "#storage/log/log-errors.ts";
import type { LogGuard } from "#storage/raft/log-guard.ts";
import { MIN_ROUND_PAUSE_MS, scrubPauseMs } from "./table-scrub.ts";

/** An integrity check takes a twentieth of the thread's time. */
const CHECK_PAUSE_FACTOR = 20;
/** A node that applies entries needs about a second to discard a segment. */
const DISCARD_POLLS = 100;
const POLL_MS = 100;

/** Never rejects. */
export async function scrubLog(guard: LogGuard, signal: AbortSignal): Promise<void> {
  const pause = (ms: number): Promise<void> => delay(ms, undefined, { signal, ref: false });
  while (!signal.aborted) {
    try {
      await pause(MIN_ROUND_PAUSE_MS);
      await guard.check((workedMs) => pause(scrubPauseMs(workedMs)));
    } catch {
      // The log was closed, or the process is out of descriptors. The next round tries again.
    }
  }
}

/** One faster round, for an integrity check. It waits for the node to discard what is damaged. */
export async function checkLog(guard: LogGuard): Promise<LogDamage | undefined> {
  await guard.check((workedMs) => delay(Math.min(workedMs * CHECK_PAUSE_FACTOR, POLL_MS)));
  for (let polls = 0; guard.damage?.isDiscarded === false && polls < DISCARD_POLLS; polls++)
    await delay(POLL_MS);
  return guard.damage;
}

// Retries a throttled, and therefore unexecuted, request with growing waits, as the clouds' clients do.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";
import { ServiceRejection } from "./service-call.ts";

export interface Repetition {
  readonly pause: Pause;
  readonly patienceMs: number;
  readonly isClosed: () => boolean;
}

export const PATIENCE_MS = {
  /** For calls that the leader waits for: after longer, its lease would have expired. */
  short: 2000,
  /** For work in the background. */
  long: 60_000,
};
const RETRY: Backoff = { firstMs: 50, maxMs: 1000 };

/** @throws as `send` */
export async function whileThrottled<T>(
  { pause, patienceMs, isClosed }: Repetition,
  send: () => Promise<T>,
): Promise<T> {
  let waitedMs = 0;
  for (let attempt = 1; ; attempt++) {
    try {
      return await send();
    } catch (error) {
      const isThrottled = error instanceof ServiceRejection && error.isThrottled;
      if (!isThrottled || waitedMs >= patienceMs || isClosed()) throw error;
    }
    const waitMs = backoffMs(attempt, RETRY) * (0.5 + Math.random() / 2);
    await pause(waitMs);
    waitedMs += waitMs;
  }
}

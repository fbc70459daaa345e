import { setTimeout as delay } from "node:timers/promises";
import type { Clock, Pause } from "#lib/base/clock.ts";

/** The machine's clocks. The monotonic one has the same zero on every thread. */
export const systemClock: Clock = {
  wallMs: () => Date.now(),
  monotonicMs: () => Number(process.hrtime.bigint() / 1000n) / 1000,
};

/** Does not keep the process alive. */
export const pause: Pause = async (ms, signal) => {
  await delay(ms, undefined, { ref: false, ...(signal && { signal }) }).catch(() => {});
};

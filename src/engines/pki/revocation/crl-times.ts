// Which revocations a list holds follows from its time alone. So all threads and nodes make the same list, a
// new leader has nothing to load, and the number of a list is the time up to which it is complete.
import { type CrlConfig, durationMs } from "./crl-config.ts";

export interface ListTimes {
  /** The complete list has all revocations until then. */
  readonly completeMs: number;
  /** The short list has those until then; absent: there is none. */
  readonly deltaMs: number | undefined;
}

export interface Moments {
  /** Log time, as all others. */
  readonly nowMs: number;
  /** Of the last revocation. */
  readonly latestMs: number;
  /** The last request for new lists. */
  readonly rotatedMs: number;
  readonly deltaRotatedMs: number;
}

/** A list that nothing was added to is renewed after this part of its life. */
const RENEWALS = 8;

export function listTimes(
  config: CrlConfig,
  { nowMs, latestMs, rotatedMs, deltaRotatedMs }: Moments,
): ListTimes {
  const expiryMs = durationMs("expiry", config.expiry);
  if (!config.auto_rebuild) {
    const completeMs = Math.max(latestMs, rotatedMs, alignedDown(nowMs, expiryMs / RENEWALS));
    return { completeMs, deltaMs: undefined };
  }
  const periodMs = expiryMs - durationMs("auto_rebuild_grace_period", config.auto_rebuild_grace_period);
  const completeMs = Math.max(rotatedMs, alignedDown(nowMs, periodMs));
  if (!config.enable_delta) return { completeMs, deltaMs: undefined };
  const intervalMs = durationMs("delta_rebuild_interval", config.delta_rebuild_interval);
  return { completeMs, deltaMs: Math.max(completeMs, deltaRotatedMs, alignedDown(nowMs, intervalMs)) };
}

const MINUTE_MS = 60_000;

/**
 * By which the time of day, by which clients judge, is ahead of log time, such as after the sleep of a
 * machine. In whole minutes, so that all nodes write the same times into their lists.
 */
export function clockSkewMs(wallMs: number, logMs: number): number {
  return Math.round((wallMs - logMs) / MINUTE_MS) * MINUTE_MS;
}

function alignedDown(timeMs: number, periodMs: number): number {
  return Math.floor(timeMs / periodMs) * periodMs;
}

// A CRL's content follows from its time alone. So all threads and nodes build the same CRL, a new leader has
// nothing to load, and the CRL number is the time up to which it is complete.
import { type CrlConfig, durationMs } from "./crl-config.ts";

export interface ListTimes {
  /** Cutoff of the complete CRL. */
  readonly completeMs: number;
  /** Cutoff of the delta CRL; absent: there is none. */
  readonly deltaMs: number | undefined;
}

export interface Moments {
  /** Log time, like all times here. */
  readonly nowMs: number;
  /** Time of the last revocation. */
  readonly latestMs: number;
  /** Time of the last CRL rotation. */
  readonly rotatedMs: number;
  readonly deltaRotatedMs: number;
}

/** An unchanged CRL is reissued this many times within its validity. */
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
 * How far the wall clock, which clients use, is ahead of log time, for example after a suspend. In whole
 * minutes, so that all nodes write the same times into their CRLs.
 */
export function clockSkewMs(wallMs: number, logMs: number): number {
  return Math.round((wallMs - logMs) / MINUTE_MS) * MINUTE_MS;
}

function alignedDown(timeMs: number, periodMs: number): number {
  return Math.floor(timeMs / periodMs) * periodMs;
}

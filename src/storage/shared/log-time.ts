// Log time, which decides every TTL: it continues from the last entry by the leader's monotonic clock, so
// that no jump of a wall clock revives or expires anything.
import type { Clock } from "#lib/base/clock.ts";
import type { NodeStatus } from "./node-status.ts";

export function logTimeNow(status: NodeStatus, clock: Clock): number {
  const sinceMs = clock.monotonicMs() - status.get("logTimeSetAtUs") / 1000;
  return status.get("logTimeMs") + Math.max(0, Math.floor(sinceMs));
}

/**
 * Log time continues from `logTimeMs`. Stored as its value at monotonic time 0, so that one cell holds it:
 * two cells that change one after the other could be read as a jump.
 */
export function setLogTime(status: NodeStatus, clock: Clock, logTimeMs: number): void {
  status.set("logTimeSetAtUs", 0);
  status.set("logTimeMs", logTimeMs - Math.floor(clock.monotonicMs()));
}

/** A follower hears its leader several times a second. */
export const LEADER_SILENCE_MS = 3000;

/**
 * The time against which a request's token expires. Until a leader sets it, log time may be far behind, since
 * it resumes from the last entry after a restart. The later of both clocks counts then.
 */
export function timeForExpiry(logTimeMs: number, status: NodeStatus, clock: Clock): number {
  if (status.isOpenLeader) return logTimeMs;
  const heardAtMs = status.get("leaderHeardAtMs");
  const isLed = heardAtMs > 0 && clock.monotonicMs() - heardAtMs < LEADER_SILENCE_MS;
  return isLed && status.get("logTimeWarm") === 1 ? logTimeMs : Math.max(logTimeMs, clock.wallMs());
}

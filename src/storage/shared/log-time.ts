// Log time, which decides every TTL, and cluster time, as all threads read them (docs/decisions/time.md).

import type { Clock } from "#lib/base/clock.ts";
import type { ClockOffset } from "#raft/node/ports.ts";
import type { NodeStatus } from "./node-status.ts";

/** Clocks that differ by less show the same time. */
export const SKEW_MS = 2000;

interface PublishedTime {
  readonly logTimeMs: number;
  readonly offset: ClockOffset | undefined;
  readonly isWarm: boolean;
}

export function logTimeNow(status: NodeStatus, clock: Clock): number {
  return status.get("logTimeMs") + Math.floor(clock.monotonicMs());
}

/**
 * Each time is stored as its value at monotonic time 0, so that one cell holds it: two cells that change one
 * after the other could be read as a jump. @param atMs the monotonic time at which `time` was current
 */
export function setLogTime(status: NodeStatus, atMs: number, time: PublishedTime): void {
  const { logTimeMs, offset, isWarm } = time;
  const originMs = logTimeMs - Math.floor(atMs);
  // A reader must never take a cold time for a warm one.
  if (!isWarm) status.set("logTimeWarm", 0);
  status.set("logTimeMs", originMs);
  status.set("clockOffsetMs", offset?.ms ?? 0);
  status.set("undoableMs", offset?.undoableMs ?? 0);
  status.set("undoableUntilMs", offset?.undoableUntilMs ?? 0);
  status.set("skippedMs", offset?.skippedMs ?? 0);
  status.set("doubtfulMs", offset?.doubtfulMs ?? 0);
  status.set("clusterTimeMs", isWarm && offset ? originMs - offset.ms : 0);
  if (isWarm) status.set("logTimeWarm", 1);
}

/** For snapshots and restores. */
export function offsetNow(status: NodeStatus): ClockOffset {
  return {
    ms: status.get("clockOffsetMs"),
    undoableMs: status.get("undoableMs"),
    undoableUntilMs: status.get("undoableUntilMs"),
    confirmedAtMs: 0,
    skippedMs: status.get("skippedMs"),
    doubtfulMs: status.get("doubtfulMs"),
    rewoundMs: status.get("rewoundMs"),
  };
}

/** How far the host's wall clock is ahead of cluster time; 0 while that is unknown. */
export function hostSkewMs(status: NodeStatus, host: Clock): number {
  const originMs = status.get("clusterTimeMs");
  return originMs === 0 ? 0 : host.wallMs() - originMs - Math.floor(host.monotonicMs());
}

/** Shows cluster time if the host's wall clock is wrong. Otherwise, the host's is the more precise one. */
export function clusterClock(status: NodeStatus, host: Clock): Clock {
  return {
    monotonicMs: () => host.monotonicMs(),
    wallMs: () => {
      const skewMs = hostSkewMs(status, host);
      return host.wallMs() - (Math.abs(skewMs) > SKEW_MS ? skewMs : 0);
    },
  };
}

/**
 * The time against which a request's token expires. After a restart, log time lacks the outage until a leader
 * sets it, and only the host's wall clock can tell.
 */
export function timeForExpiry(logTimeMs: number, status: NodeStatus, clock: Clock): number {
  if (status.get("logTimeWarm") === 1 || status.isOpenLeader) return logTimeMs;
  return Math.max(logTimeMs, clock.wallMs() + status.get("clockOffsetMs"));
}

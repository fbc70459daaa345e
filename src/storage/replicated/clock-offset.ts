// The rule that ties log time to the majority's wall clock (docs/decisions/time.md). Pure.
import type { ClockOffset } from "#raft/node/ports.ts";
import type { Reading } from "./wall-clocks.ts";

export interface ClusterTime {
  readonly logTimeMs: number;
  readonly offset: ClockOffset;
}

export const NO_OFFSET: ClockOffset = { ms: 0, undoableMs: 0, undoableUntilMs: 0, confirmedAtMs: 0 };

/** Wall clocks never set log time back, so following every small error would add them all up. */
export const TOLERANCE_MS = 1000;
/** A smaller difference is drift, which no later step undoes. */
export const STEP_MS = 5000;
const UNDO_MS = 24 * 3_600_000;
/** A correction rarely restores the former time exactly. */
const UNDO_SHARE = 0.9;
/** Clients renew long before the last percent of a TTL. */
const CATCH_UP_SHARE = 0.01;

export function isClockOffset(value: unknown): value is ClockOffset {
  const { skippedMs = 0, doubtfulMs = 0, rewoundMs = 0 } = Object(value);
  const required = Object.keys(NO_OFFSET).map((key) => Object(value)[key]);
  return [...required, skippedMs, doubtfulMs, rewoundMs].every(Number.isSafeInteger);
}

/** Records that log time advances by `ms` that no monotonic clock has counted. */
export function withSkipped(offset: ClockOffset, ms: number): ClockOffset {
  return { ...offset, skippedMs: (offset.skippedMs ?? 0) + ms };
}

/** Log time that is behind must catch up, because a rollback cannot go back to it. */
export function caughtUp(time: ClusterTime): ClusterTime {
  const { logTimeMs, offset } = time;
  const gainMs = Math.min(-offset.ms, Math.floor((logTimeMs - offset.confirmedAtMs) * CATCH_UP_SHARE));
  return gainMs > 0 ? { logTimeMs: logTimeMs + gainMs, offset: { ...offset, ms: offset.ms + gainMs } } : time;
}

/** @returns `time` itself if it agrees with the wall clocks */
export function reconciled(time: ClusterTime, walls: Reading, toleranceMs = TOLERANCE_MS): ClusterTime {
  const { logTimeMs, offset } = time;
  const forwardMs = walls.earliestMs - (logTimeMs - offset.ms);
  const backMs = logTimeMs - offset.ms - walls.latestMs;
  const undoableMs = logTimeMs < offset.undoableUntilMs ? offset.undoableMs : 0;
  if (forwardMs > toleranceMs) {
    const undoneMs = forwardMs >= undoableMs * UNDO_SHARE ? Math.min(forwardMs, undoableMs) : 0;
    // A new cluster only begins its time.
    const counted = withSkipped(offset, logTimeMs === 0 ? 0 : forwardMs - undoneMs);
    return {
      logTimeMs: logTimeMs + forwardMs - undoneMs,
      offset: { ...counted, ms: offset.ms - undoneMs, undoableMs: undoableMs - undoneMs },
    };
  }
  if (backMs <= TOLERANCE_MS) return time;
  const step = backMs > STEP_MS && {
    undoableMs: undoableMs + backMs,
    undoableUntilMs: logTimeMs + UNDO_MS,
    doubtfulMs: offset.skippedMs ?? 0,
  };
  return { logTimeMs, offset: { ...offset, ms: offset.ms + backMs, ...step } };
}

/**
 * The time with which a cluster continues after it restores a snapshot: without what log time has gained
 * since then, although no time passed. `undefined`: there is no such gain.
 */
export function rewound({ logTimeMs, offset }: ClusterTime, archived: ClockOffset): ClusterTime | undefined {
  const { skippedMs = 0, doubtfulMs = 0, rewoundMs = 0 } = offset;
  const gainedMs = offset.ms - archived.ms;
  const retractedMs = Math.max(0, doubtfulMs - (archived.skippedMs ?? 0));
  const ms = Math.min(gainedMs, retractedMs + Math.max(0, -archived.ms));
  // A step back that is larger than the steps forward does not correct them, and they may have been outages.
  if (ms <= STEP_MS || ms < gainedMs * UNDO_SHARE) return undefined;
  const undoneMs = Math.min(ms, retractedMs);
  return {
    logTimeMs: logTimeMs - ms,
    offset: {
      ms: offset.ms - ms,
      undoableMs: Math.max(0, offset.undoableMs - ms),
      undoableUntilMs: Math.max(0, offset.undoableUntilMs - ms),
      confirmedAtMs: logTimeMs - ms,
      skippedMs: skippedMs - undoneMs,
      doubtfulMs: doubtfulMs - undoneMs,
      rewoundMs: rewoundMs + ms,
    },
  };
}

/**
 * Keeps the remaining TTLs of a cluster whose earlier version had no offset. `undefined`: the clocks leave it
 * open, and a wrong guess would later look like a step.
 */
export function withFirstOffset(logTimeMs: number, walls: Reading): ClusterTime | undefined {
  if (walls.latestMs - walls.earliestMs > STEP_MS) return undefined;
  const ms = logTimeMs - walls.earliestMs;
  return { logTimeMs, offset: Math.abs(ms) > STEP_MS ? { ...NO_OFFSET, ms } : NO_OFFSET };
}

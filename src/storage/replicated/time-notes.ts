// What another node's note says about the time. A node that starts on older data may have no offset,
// or one that does not count rewinds (docs/decisions/time.md). Pure.
import type { ClockOffset } from "#raft/node/ports.ts";
import type { TimeNote } from "../ordered-log.ts";

export interface NoteReader {
  readonly offset: ClockOffset | undefined;
  readonly isLeader: boolean;
  readonly isWarm: boolean;
}

/**
 * Whether the note's log time has been rewound by as much as this node's. A node with older data has the
 * cluster's time, because it has seen no rewind.
 */
export function isComparable({ offset, isLogTimeWarm }: TimeNote, rewoundMs: number): boolean {
  return offset ? (offset.rewoundMs ?? rewoundMs) === rewoundMs : rewoundMs === 0 || isLogTimeWarm;
}

export function offsetAfter(
  { offset, isLogTimeWarm, wallMs }: TimeNote,
  isFromLeader: boolean,
  { offset: own, isLeader, isWarm }: NoteReader,
): ClockOffset | undefined {
  if ((wallMs === 0 && !offset) || (own && isLeader && isWarm)) return own;
  // The sender has kept the time without an offset since this one was confirmed.
  if (offset === undefined) return isLogTimeWarm && (isFromLeader || !isWarm) ? undefined : own;
  if (own === undefined) return isLogTimeWarm || !isWarm ? offset : undefined;
  return offset.confirmedAtMs > own.confirmedAtMs ? offset : own;
}

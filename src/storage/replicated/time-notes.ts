// What another node's note says about the time, also if an earlier version has sent it. Version 0.5 does not
// count rewinds, and versions before it have no offset (docs/decisions/time.md). Pure.
import type { ClockOffset } from "#raft/node/ports.ts";
import type { TimeNote } from "../ordered-log.ts";

export interface NoteReader {
  readonly offset: ClockOffset | undefined;
  readonly isLeader: boolean;
  readonly isWarm: boolean;
}

/**
 * Whether the note's log time has been rewound by as much as this node's. Earlier versions have the cluster's
 * time, because no restore rewinds beside them.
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
  // An earlier version has kept the time since the offset was confirmed, perhaps after a rollback.
  if (offset === undefined) return isLogTimeWarm && (isFromLeader || !isWarm) ? undefined : own;
  if (own === undefined) return isLogTimeWarm || !isWarm ? offset : undefined;
  return offset.confirmedAtMs > own.confirmedAtMs ? offset : own;
}

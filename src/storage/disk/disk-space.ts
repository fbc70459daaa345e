// Decides whether a node's disk has enough space before a write fails, since a failed log write stops the
// process. The reserve consists of free space and a file that can be deleted. Pure.

/** `short`: only deletes, logins and the node's own work are written. `none`: nothing is. */
export type DiskSpaceLevel = "ample" | "short" | "none";
const LEVELS: readonly DiskSpaceLevel[] = ["ample", "short", "none"];

export interface DiskFigures {
  /** As the file system reports it. */
  readonly freeBytes: number;
  readonly heldBytes: number;
  /** Free space is shrinking: another process would consume whatever is released, so the file is kept. */
  readonly isShrinking: boolean;
}

export interface DiskSpaceLimits {
  /** Free space to keep, and the size of the reserve file. 0 disables the check. */
  readonly reserveBytes: number;
  /** False on an in-memory file system. */
  readonly holdsFile: boolean;
}

export interface DiskSpaceVerdict {
  readonly level: DiskSpaceLevel;
  readonly holdBytes: number;
}

const MIB = 1024 * 1024;
/** Bytes that LevelDB writes in one step: a table of its newest writes, and up to 50 MB for a compaction. */
const LEAST_RESERVE_BYTES = 12 * MIB;
const MAX_RESERVE_BYTES = 64 * MIB;
/**
 * Bytes that LevelDB writes when it opens: a table with the content of its own log. Only a start may use this
 * part of the file.
 */
export const START_BYTES = 12 * MIB;
/** After such a start, this much is left free; the rest refills the file for the next start. */
const RUNNING_BYTES = 4 * MIB;
/** Below this share of the reserve LevelDB might fail, and could not continue until it is reopened. */
const NEEDED_SHARE = 0.5;
/** Free space must grow by this before writes are accepted again, or every write would switch the level. */
const RETURN_FACTOR = 1.125;

/** @param stateBytes size of the state store; space above the result need not be counted */
export function defaultReserveBytes(stateBytes: number): number {
  return Math.min(MAX_RESERVE_BYTES, LEAST_RESERVE_BYTES + Math.ceil(stateBytes));
}

export function evaluateDiskSpace(
  figures: DiskFigures,
  limits: DiskSpaceLimits,
  before: DiskSpaceLevel,
): DiskSpaceVerdict {
  const { reserveBytes, holdsFile } = limits;
  if (reserveBytes === 0) return { level: "ample", holdBytes: 0 };
  const startBytes = holdsFile ? START_BYTES : 0;
  const fileBytes = holdsFile ? reserveBytes + startBytes : 0;
  const room = figures.freeBytes + figures.heldBytes;
  const factor = (level: DiskSpaceLevel): number => (before === level ? RETURN_FACTOR : 1);
  if (room >= (reserveBytes + fileBytes) * (before === "ample" ? 1 : RETURN_FACTOR)) {
    return { level: "ample", holdBytes: fileBytes };
  }
  const isNone = room - startBytes < reserveBytes * NEEDED_SHARE * factor("none");
  const holdBytes = holdsFile ? heldWhenShort(figures, reserveBytes) : 0;
  return { level: isNone ? "none" : "short", holdBytes: Math.floor(holdBytes) };
}

/** Releases enough of the file to keep the reserve free. The last part is released only at startup. */
function heldWhenShort({ freeBytes, heldBytes, isShrinking }: DiskFigures, reserveBytes: number): number {
  if (isShrinking) return heldBytes;
  const aboveReserve = freeBytes + heldBytes - reserveBytes;
  if (heldBytes > START_BYTES) return Math.min(heldBytes, Math.max(START_BYTES, aboveReserve));
  return Math.min(START_BYTES, heldBytes + Math.max(0, freeBytes - RUNNING_BYTES));
}

/** For shared memory and the wire, where nodes without this feature send 0. */
export function diskSpaceNumber(level: DiskSpaceLevel): number {
  return LEVELS.indexOf(level);
}

/** A number of a later version counts as the worst known level. */
export function diskSpaceOf(number: number): DiskSpaceLevel {
  return LEVELS[number] ?? "none";
}

export function isNoSpace(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const code = "code" in error ? error.code : "errno" in error ? error.errno : undefined;
  if (code === "ENOSPC" || code === "EDQUOT") return true;
  // LevelDB passes on the text of strerror(3); an error that crossed threads has lost its code.
  return (
    /No space left on device|[Dd]isk quota exceeded|\b(?:ENOSPC|EDQUOT)\b/.test(error.message) ||
    isNoSpace(error.cause)
  );
}

// The rule for disk space (docs/decisions/disk-space.md): a write is accepted only while it leaves room for
// the work that frees space. Admission, replication and leadership all derive from a disk's level. Pure.

/** From the most room to the least. Each level rejects one more kind of write than the one before. */
const LEVELS = ["ample", "short", "reserved", "none"] as const;
export type DiskSpaceLevel = (typeof LEVELS)[number];

/** `login` includes token renewals. `cleanup` frees space, or is the cluster's own work. */
export type WriteKind = "data" | "login" | "cleanup";
const LAST_LEVEL: Readonly<Record<WriteKind, DiskSpaceLevel>> = {
  data: "ample",
  login: "short",
  cleanup: "reserved",
};

/** For shared memory and the wire, so the order is fixed. */
const NUMBERED: readonly DiskSpaceLevel[] = ["ample", "short", "none", "reserved"];

export interface DiskFigures {
  /** As the file system reports it. */
  readonly freeBytes: number;
  /** Size of the reserve file. */
  readonly heldBytes: number;
  /** Free space is shrinking: another process would consume whatever is released, so the file is kept. */
  readonly isShrinking: boolean;
  /** Free space that the log and the state need now for work that was already accepted. */
  readonly wantedBytes: number;
  /** For how long the disk has had its level. */
  readonly levelAgeMs: number;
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
 * Bytes that LevelDB writes when it opens: a table with the content of its own log. No level counts this part
 * of the file, so it remains for a start and for accepted work.
 */
export const START_BYTES = 12 * MIB;
/** After that part was used, this much is left free; the rest refills the file. */
const RUNNING_BYTES = MIB;
/** The share of the reserve that only cleanup may use. */
const CLEANUP_SHARE = 0.75;
/** Cleanup pauses below this, until a checkpoint or a compaction has returned space. */
const LAST_BYTES = 4 * MIB;
/** For a while, room must grow by this before writes are accepted again, or each would switch the level. */
const RETURN_FACTOR = 1.125;
const RETURN_MS = 10_000;

/** Inodes follow the same rule as bytes. Each counts as this much, which is half a table of LevelDB. */
export const INODE_BYTES = MIB;
/** Enough for the tables of a compaction's largest usual step. */
const RESERVE_INODES = 32;
/** With fewer inodes in total, the thresholds shrink in proportion, or no write would be accepted. */
const SMALL_VOLUME_INODES = 256;

export function accepts(level: DiskSpaceLevel, kind: WriteKind): boolean {
  return byRoom(level, LAST_LEVEL[kind]) <= 0;
}

/** Sorts levels from the most room to the least. */
export function byRoom(a: DiskSpaceLevel, b: DiskSpaceLevel): number {
  return LEVELS.indexOf(a) - LEVELS.indexOf(b);
}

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
  const level = levelOf(figures, limits, before);
  if (!holdsFile) return { level, holdBytes: 0 };
  const { freeBytes, heldBytes, wantedBytes } = figures;
  const usual = level === "ample" ? reserveBytes + START_BYTES : heldWhenShort(figures, reserveBytes);
  return { level, holdBytes: Math.floor(Math.max(0, Math.min(usual, freeBytes + heldBytes - wantedBytes))) };
}

export interface InodeFigures extends Pick<DiskFigures, "isShrinking" | "wantedBytes" | "levelAgeMs"> {
  readonly freeInodes: number;
  readonly totalInodes: number;
  /** Number of empty files in the reserve. */
  readonly heldInodes: number;
}

export function evaluateInodes(
  { freeInodes, totalInodes, heldInodes, ...figures }: InodeFigures,
  holdsFile: boolean,
  before: DiskSpaceLevel,
): { readonly level: DiskSpaceLevel; readonly holdInodes: number } {
  const scale = Math.max(1, SMALL_VOLUME_INODES / totalInodes);
  const each = Math.round(INODE_BYTES * scale);
  const { level, holdBytes } = evaluateDiskSpace(
    {
      ...figures,
      freeBytes: freeInodes * each,
      heldBytes: heldInodes * each,
      wantedBytes: figures.wantedBytes * scale,
    },
    { reserveBytes: RESERVE_INODES * INODE_BYTES, holdsFile },
    before,
  );
  return { level, holdInodes: Math.floor(holdBytes / each) };
}

function levelOf(
  { freeBytes, heldBytes, levelAgeMs }: DiskFigures,
  { reserveBytes, holdsFile }: DiskSpaceLimits,
  before: DiskSpaceLevel,
): DiskSpaceLevel {
  const factor = (level: DiskSpaceLevel): number =>
    byRoom(before, level) > 0 && levelAgeMs < RETURN_MS ? RETURN_FACTOR : 1;
  const startBytes = holdsFile ? START_BYTES : 0;
  const fileBytes = holdsFile ? reserveBytes + startBytes : 0;
  if (freeBytes + heldBytes >= (reserveBytes + fileBytes) * factor("ample")) return "ample";
  const room = freeBytes + heldBytes - startBytes;
  // The file is released only once the disk stops filling, so logins must pause before they reach its end.
  const isFileInTheWay = freeBytes < reserveBytes * (1 - CLEANUP_SHARE);
  if (room >= reserveBytes * CLEANUP_SHARE * factor("short") && !isFileInTheWay) return "short";
  return room >= Math.min(LAST_BYTES, reserveBytes / 2) * factor("reserved") ? "reserved" : "none";
}

/** Releases enough of the file to keep the reserve free, except for its last part. */
function heldWhenShort({ freeBytes, heldBytes, isShrinking }: DiskFigures, reserveBytes: number): number {
  if (isShrinking) return heldBytes;
  const aboveReserve = freeBytes + heldBytes - reserveBytes;
  if (heldBytes > START_BYTES) return Math.min(heldBytes, Math.max(START_BYTES, aboveReserve));
  return Math.min(START_BYTES, heldBytes + Math.max(0, freeBytes - RUNNING_BYTES));
}

export function diskSpaceNumber(level: DiskSpaceLevel): number {
  return NUMBERED.indexOf(level);
}

/** A number of a later version counts as the worst known level. */
export function diskSpaceOf(number: number): DiskSpaceLevel {
  return NUMBERED[number] ?? "none";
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

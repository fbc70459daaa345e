// Opens a log's directory: after a clean stop, a crash, or a crash during an earlier recovery. Its changes
// are ordered so that stopping anywhere and starting again leads to the same log.
import type { Disk, DiskFile } from "../../disk/disk.ts";
import { HASH_BYTES, PAGE_BYTES, roundUp, segmentName } from "../format/layout.ts";
import type { ChainLink } from "../format/record.ts";
import { LogDamageError } from "../log-errors.ts";
import { LogState } from "../log-state.ts";
import { beginSegment, type DurablePoint, SegmentFile } from "../segment-file.ts";
import { SpareSegments } from "../spare-segments.ts";
import { listSegments, startOfLastRun } from "./list-segments.ts";
import { type ScannedLog, type ScannedSegment, scanLog } from "./scan-log.ts";
import { releaseBytes } from "./segment-image.ts";

const ZEROS = new Uint8Array(256 * 1024);

/**
 * Zeroes what a crash left after `end`; durable once the file is synced. A later record of a group may have
 * survived an earlier one, and would rejoin the log as soon as the lost one is rewritten.
 */
function blankTail(file: DiskFile, segment: Uint8Array, end: number): void {
  const stop = usedBytes(segment);
  for (let at = firstToBlank(segment, end); at < stop; at += ZEROS.length) {
    file.write([ZEROS.subarray(0, Math.min(ZEROS.length, stop - at))], at);
  }
}

/**
 * The log's last page may hold acknowledged data, so it must not be written again; its rest is zeros, written
 * with that data. Any other bytes there belong to a group that was cut short and never acknowledged.
 */
function firstToBlank(segment: Uint8Array, end: number): number {
  const pageEnd = roundUp(end, PAGE_BYTES);
  return usedBytes(segment.subarray(end, pageEnd)) === 0 ? pageEnd : end;
}

/** Length without trailing zeros. */
function usedBytes(bytes: Uint8Array): number {
  let length = bytes.length;
  while (length >= PAGE_BYTES && isZero(bytes.subarray(length - PAGE_BYTES, length))) length -= PAGE_BYTES;
  while (length > 0 && bytes[length - 1] === 0) length--;
  return length;
}

function isZero(page: Uint8Array): boolean {
  return Buffer.compare(page, ZEROS.subarray(0, page.length)) === 0;
}

export interface RecoverLogOptions {
  readonly disk: Disk;
  readonly directory: string;
  /** Size of new segments. */
  readonly segmentBytes: number;
  readonly whenAbsent: "create" | "refuse";
}

export interface RecoveredLog {
  readonly state: LogState;
  readonly spare: SpareSegments;
  readonly current: SegmentFile;
  readonly oldestSegment: number;
  readonly link: ChainLink;
  /** The log's end: durable, and recorded in a slot. */
  readonly durable: DurablePoint;
}

/** @throws LogDamageError, LogFormatError, DiskError */
export function recoverLog(options: RecoverLogOptions): RecoveredLog {
  const { disk, directory, segmentBytes } = options;
  const segments = disk.exists(directory) ? listSegments(disk, directory) : [];
  const newest = segments.at(-1);
  if (newest === undefined) return createLog(options);
  const scanned = scanLog(disk, directory, startOfLastRun(segments), newest);
  const oldestSegment = scanned.state.oldestSegment(newest);
  disk.syncDirectory(directory); // the newest segment's name may have been in memory only
  const current = settle(disk, scanned);
  removeLeftovers(disk, directory, segments, oldestSegment);
  const { last, walk } = scanned.newest;
  for (const read of [scanned.newest, scanned.previous]) if (read) releaseBytes(read.image);
  const spare = new SpareSegments(disk, directory, segmentBytes);
  return { state: scanned.state, spare, current, oldestSegment, link: walk.link, durable: last };
}

function parentOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash < 0 ? "." : path.slice(0, slash) || "/";
}

function createLog({ disk, directory, segmentBytes, whenAbsent }: RecoverLogOptions): RecoveredLog {
  if (whenAbsent === "refuse")
    throw new LogDamageError(directory, 0, "there are no segments, but this node had a log");
  if (!disk.exists(directory)) disk.makeDirectory(directory);
  disk.syncDirectory(parentOf(directory)); // also when it was there: an earlier start may have died before this
  const state = new LogState();
  const spare = new SpareSegments(disk, directory, segmentBytes);
  const link = { sequence: 1, previousHash: new Uint8Array(HASH_BYTES) };
  const started = beginSegment({ disk, directory, spare, segment: 1, segmentBytes, link, state });
  return {
    state,
    spare,
    current: started.file,
    oldestSegment: 1,
    link: started.link,
    durable: started.durable,
  };
}

function removeLeftovers(disk: Disk, directory: string, segments: readonly number[], oldest: number): void {
  const leftovers = segments.filter((segment) => segment < oldest);
  for (const segment of leftovers) disk.unlink(`${directory}/${segmentName(segment)}`);
  if (leftovers.length > 0) disk.syncDirectory(directory);
}

/** Cuts off a torn tail, and syncs the rest: it may have been in the page cache only. */
function settle(disk: Disk, { newest, previous }: ScannedLog): SegmentFile {
  const { header, path, bytes } = newest.image;
  const { segment, segmentBytes } = header;
  const file = disk.open(path, "write");
  if (bytes.length < segmentBytes) file.truncate(segmentBytes);
  blankTail(file, bytes.subarray(0, segmentBytes), newest.walk.end);
  file.sync();
  if (previous !== undefined && !previous.ack.continued) noteContinued(disk, previous);
  const current = new SegmentFile({
    file,
    segment,
    segmentBytes,
    end: newest.last.end,
    turn: newest.ack.turn,
  });
  if (newest.ack.sequence < newest.last.sequence) {
    current.acknowledge(newest.last, false);
    current.sync();
  }
  return current;
}

function noteContinued(disk: Disk, { image, ack, last }: ScannedSegment): void {
  const { segment, segmentBytes } = image.header;
  const file = disk.open(image.path, "write");
  const previous = new SegmentFile({ file, segment, segmentBytes, end: last.end, turn: ack.turn });
  previous.acknowledge(last, true);
  previous.sync();
  previous.close();
}

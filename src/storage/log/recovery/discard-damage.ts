// Gets a starting node past damage in its log, if the intact records after the damage contain everything that
// the node has promised: its term, its vote, and all entries after the checkpoint. They move to a new
// segment, and recovery then deletes the older ones (docs/internals/log-format.md).
import { sameBytes } from "#lib/base/bytes.ts";
import type { Disk } from "../../disk/disk.ts";
import { draftWrites } from "../draft-writes.ts";
import type { Acknowledgement } from "../format/ack-slot.ts";
import { PAGE_BYTES, RECORD_ALIGNMENT, RECORDS_OFFSET, roundUp } from "../format/layout.ts";
import { type ChainLink, checkRecord, misplacement, recordCounts } from "../format/record.ts";
import { LogDamageError } from "../log-errors.ts";
import type { LogLimits } from "../log-limits.ts";
import { LogState } from "../log-state.ts";
import { beginSegment } from "../segment-file.ts";
import { SpareSegments } from "../spare-segments.ts";
import { listSegments, startOfLastRun } from "./list-segments.ts";
import { LogTail } from "./log-tail.ts";
import { newestAcknowledgement, readSegment, releaseBytes } from "./segment-image.ts";

/** Intact records that continue each other. */
interface Run {
  readonly tail: LogTail;
  /** The link that the next record must continue. */
  readonly link: ChainLink;
  /** The last acknowledgment whose record is in this run. */
  readonly acknowledged: Acknowledgement | undefined;
}

/** @returns whether the log can be opened now; otherwise nothing was changed @throws DiskError */
export function discardDamage(disk: Disk, directory: string, limits: LogLimits): boolean {
  const segments = disk.exists(directory) ? listSegments(disk, directory) : [];
  const newest = segments.at(-1);
  if (newest === undefined) return false;
  let run: Run | undefined;
  for (let segment = startOfLastRun(segments); segment <= newest; segment++) {
    try {
      run = lastRunIn(disk, directory, segment, run);
    } catch (error) {
      if (!(error instanceof LogDamageError)) throw error;
      run = undefined;
    }
  }
  // The acknowledged hash covers the chain before it, so it proves that the run is the end of this log.
  if (run?.acknowledged?.segment !== newest || run.acknowledged.continued) return false;
  const { whole } = run.tail;
  if (whole === undefined) return false;
  const { segmentBytes } = limits;
  const records = draftWrites([whole], limits);
  // The start record needs less than a page.
  const bytes = records.reduce((sum, record) => sum + record.length, RECORDS_OFFSET + PAGE_BYTES);
  if (bytes > segmentBytes) return false;
  const spare = new SpareSegments(disk, directory, segmentBytes);
  try {
    const [segment, link, state] = [newest + 1, run.link, new LogState()];
    beginSegment({ disk, directory, spare, segment, segmentBytes, link, state, records }).file.close();
  } finally {
    spare.close();
  }
  return true;
}

/** @param before the last run of the previous segment @throws LogDamageError for the header or both slots */
function lastRunIn(disk: Disk, directory: string, segment: number, before: Run | undefined): Run | undefined {
  const image = readSegment(disk, directory, segment);
  const { bytes, path } = image;
  const ack = newestAcknowledgement(image);
  let run = before;
  for (let offset = RECORDS_OFFSET; offset < bytes.length;) {
    const check = checkRecord(bytes, offset);
    if (check.kind === "blank" && offset % PAGE_BYTES !== 0) {
      offset = roundUp(offset, PAGE_BYTES);
      continue;
    }
    if (check.kind !== "record") {
      // After the acknowledged record, this is a torn tail.
      if (offset >= ack.end) break;
      offset = nextRecord(bytes, offset, ack.end);
      continue;
    }
    const record = bytes.subarray(offset, offset + check.length);
    const { sequence } = recordCounts(record);
    if (run !== undefined && misplacement(record, run.link) !== undefined) {
      if (offset >= ack.end) break;
      run = undefined;
    }
    const tail = run?.tail ?? new LogTail();
    tail.add(record, { file: path, offset });
    const isAcknowledged = sequence === ack.sequence && sameBytes(check.hash, ack.hash);
    const link = { sequence: sequence + 1, previousHash: check.hash };
    run = { tail, link, acknowledged: isAcknowledged ? ack : run?.acknowledged };
    offset += check.length;
  }
  releaseBytes(image);
  return run;
}

/** The offset of the first intact record after `from`, or else `end`. */
function nextRecord(bytes: Uint8Array, from: number, end: number): number {
  let offset = from + RECORD_ALIGNMENT;
  while (offset < end && checkRecord(bytes, offset).kind !== "record") offset += RECORD_ALIGNMENT;
  return offset;
}

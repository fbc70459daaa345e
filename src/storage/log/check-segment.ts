// Verifies a segment while the log is in use, as the next start would. It reads in small steps, and only up
// to the acknowledged record, since the log thread may be writing the rest.
import { type FileHandle, open } from "node:fs/promises";
import { sameBytes } from "#lib/base/bytes.ts";
import { ACK_BYTES, type Acknowledgement, decodeAcknowledgement } from "./format/ack-slot.ts";
import { ACK_SLOT_OFFSETS, PAGE_BYTES, RECORDS_OFFSET, roundUp, segmentName } from "./format/layout.ts";
import { type ChainLink, checkRecord, misplacement, statedLength } from "./format/record.ts";
import { decodeSegmentHeader } from "./format/segment-header.ts";
import { LogDamageError } from "./log-errors.ts";

const STEP_BYTES = 256 * 1024;

export interface SegmentCheck {
  readonly directory: string;
  readonly segment: number;
  /** A later segment exists. */
  readonly isContinued: boolean;
  /** Awaited after each step, with the CPU time that the step took. */
  readonly pause: (workedMs: number) => Promise<unknown>;
}

/** @throws errors of the system, except those that mean that the file is missing or unreadable */
export async function findSegmentDamage(check: SegmentCheck): Promise<LogDamageError | undefined> {
  const path = `${check.directory}/${segmentName(check.segment)}`;
  try {
    await using file = await open(path, "r");
    await checkFile(file, path, check);
    return undefined;
  } catch (error) {
    if (error instanceof LogDamageError) return error;
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT" && code !== "EIO") throw error;
    return new LogDamageError(path, 0, code === "EIO" ? "the disk cannot read it" : "the file is missing");
  }
}

async function checkFile(file: FileHandle, path: string, check: SegmentCheck): Promise<void> {
  let memory = new Uint8Array(STEP_BYTES);
  const read = async (offset: number, bytes: number): Promise<Uint8Array> => {
    if (bytes > memory.length) memory = new Uint8Array(bytes);
    return memory.subarray(0, (await file.read(memory, 0, bytes, offset)).bytesRead);
  };
  const head = await read(0, RECORDS_OFFSET);
  const { segment, firstSequence, previousHash } = decodeSegmentHeader(path, head);
  if (segment !== check.segment) throw new LogDamageError(path, 0, "the file is another segment");
  const ack = acknowledgementIn(head, path, check);
  let place: Place = { offset: RECORDS_OFFSET, link: { sequence: firstSequence, previousHash } };
  while (place.link.sequence <= ack.sequence) {
    let bytes = await read(place.offset, STEP_BYTES);
    const firstBytes = Math.min(statedLength(bytes), ack.end - place.offset);
    if (firstBytes > STEP_BYTES) bytes = await read(place.offset, firstBytes);
    const startedMs = performance.now();
    place = checkRecords(bytes, path, place, ack.sequence);
    await check.pause(performance.now() - startedMs);
  }
  if (!sameBytes(place.link.previousHash, ack.hash))
    throw new LogDamageError(path, ack.end, "the record is not the one that was acknowledged");
}

/** Requires both slots: with only the older one, a start would take damage for a torn tail. */
function acknowledgementIn(head: Uint8Array, path: string, check: SegmentCheck): Acknowledgement {
  const slots = ACK_SLOT_OFFSETS.map((offset) => {
    const ack = decodeAcknowledgement(head.subarray(offset, offset + ACK_BYTES));
    if (ack?.segment === check.segment) return ack;
    throw new LogDamageError(path, offset, "the acknowledgment slot is unreadable");
  });
  const newest = slots.reduce((one, other) => (other.turn > one.turn ? other : one));
  if (newest.continued || !check.isContinued) return newest;
  throw new LogDamageError(path, newest.end, "the segment lacks its last records");
}

/** The position of a record in its file and in the chain. */
interface Place {
  readonly offset: number;
  readonly link: ChainLink;
}

/** @param bytes start at `from` @returns the place of the first record that they do not contain whole */
function checkRecords(bytes: Uint8Array, path: string, from: Place, lastSequence: number): Place {
  let { offset, link } = from;
  while (link.sequence <= lastSequence) {
    const at = offset - from.offset;
    const check = checkRecord(bytes, at);
    // The next step starts with a record that this one could not verify, and then decides.
    if (check.kind !== "record" && at > 0 && (check.kind === "invalid" || at >= bytes.length)) break;
    if (check.kind === "blank" && offset % PAGE_BYTES !== 0) {
      offset = roundUp(offset, PAGE_BYTES);
      continue;
    }
    if (check.kind !== "record")
      throw new LogDamageError(path, offset, check.kind === "blank" ? "no record here" : check.reason);
    const reason = misplacement(bytes.subarray(at), link);
    if (reason !== undefined) throw new LogDamageError(path, offset, reason);
    link = { sequence: link.sequence + 1, previousHash: check.hash };
    offset += check.length;
  }
  return { offset, link };
}

// The segment that is being written: its file, the position of the next group, and its acknowledgement slots.
import type { Disk, DiskFile } from "../disk/disk.ts";
import { type Acknowledgement, encodeAcknowledgement } from "./format/ack-slot.ts";
import {
  ACK_SLOT_OFFSETS,
  PAGE_BYTES,
  positionOf,
  RECORD_ALIGNMENT,
  RECORDS_OFFSET,
  roundUp,
  segmentName,
} from "./format/layout.ts";
import { type ChainLink, sealRecord } from "./format/record.ts";
import { RecordDraft } from "./format/record-draft.ts";
import { encodeSegmentHeader } from "./format/segment-header.ts";
import type { LogState } from "./log-state.ts";
import type { SpareSegments } from "./spare-segments.ts";

/** A durable point of the log, before it is written as an acknowledgement. */
export type DurablePoint = Pick<Acknowledgement, "sequence" | "end" | "hash" | "index" | "term">;

/** The point after the record that precedes `link`. */
export function durablePoint(state: LogState, link: ChainLink, end: number): DurablePoint {
  const { lastIndex, lastTerm } = state;
  return { sequence: link.sequence - 1, end, hash: link.previousHash, index: lastIndex, term: lastTerm };
}

const PADDING = new Uint8Array(PAGE_BYTES);

export interface SegmentFileOptions {
  file: DiskFile;
  segment: number;
  segmentBytes: number;
  /** Offset after the last record. */
  end: number;
  /** The highest turn among its slots. */
  turn: number;
}

export class SegmentFile {
  readonly segment: number;
  readonly segmentBytes: number;
  readonly #file: DiskFile;
  #nextOffset: number;
  #turn: number;

  constructor(options: SegmentFileOptions) {
    this.segment = options.segment;
    this.segmentBytes = options.segmentBytes;
    this.#file = options.file;
    this.#nextOffset = roundUp(options.end, PAGE_BYTES);
    this.#turn = options.turn;
  }

  get path(): string {
    return this.#file.path;
  }

  /** Offset of the next group: always on a page that holds no durable data. */
  get nextOffset(): number {
    return this.#nextOffset;
  }

  hasRoomFor(bytes: number): boolean {
    return this.#nextOffset + bytes <= this.segmentBytes;
  }

  /** Writes `records`, which are `bytes` long in all; nothing is durable before `sync`. */
  writeGroup(records: readonly Uint8Array[], bytes: number): void {
    const padding = roundUp(bytes, PAGE_BYTES) - bytes;
    this.#file.write(padding === 0 ? records : [...records, PADDING.subarray(0, padding)], this.#nextOffset);
    this.#nextOffset += bytes + padding;
  }

  /** Records in the older slot the end that an earlier sync made durable. */
  acknowledge(point: DurablePoint, continued: boolean): void {
    this.#turn++;
    const { segment } = this;
    const slot = encodeAcknowledgement({ ...point, segment, continued, turn: this.#turn });
    this.#file.write([slot], slotOffset(this.#turn));
  }

  sync(): void {
    this.#file.sync();
  }

  close(): void {
    this.#file.close();
  }
}

/** Even turns go to the first slot, odd ones to the second. */
function slotOffset(turn: number): number {
  return ACK_SLOT_OFFSETS[turn % 2 === 0 ? 0 : 1];
}

export interface BeginSegmentOptions {
  disk: Disk;
  directory: string;
  spare: SpareSegments;
  segment: number;
  segmentBytes: number;
  /** The link that the segment's first record continues. */
  link: ChainLink;
  /** The log's state that the segment starts from. */
  state: LogState;
  /** Unsealed records that become durable together with the segment. */
  records?: readonly Uint8Array[];
}

export interface StartedSegment {
  readonly file: SegmentFile;
  /** The segment's first group: durable, and recorded in the segment's slots. */
  readonly durable: DurablePoint;
  readonly link: ChainLink;
}

/** Writes and syncs the next segment under the spare's name, then renames it, so it is never incomplete. */
export function beginSegment(options: BeginSegmentOptions): StartedSegment {
  const { disk, directory, spare, segment, segmentBytes, state } = options;
  const records = [startRecord(state), ...(options.records ?? [])];
  let [link, end] = [options.link, RECORDS_OFFSET];
  for (const record of records) {
    link = { sequence: link.sequence + 1, previousHash: sealRecord(record, link) };
    state.apply(record, positionOf(segment, end));
    end += record.length;
  }
  const durable = durablePoint(state, link, end);
  const taken = spare.take();
  taken.file.write([firstPages(options, records, durable)], 0);
  taken.file.sync();
  taken.file.close();
  const path = `${directory}/${segmentName(segment)}`;
  disk.rename(taken.path, path);
  disk.syncDirectory(directory);
  const opened = disk.open(path, "write");
  return {
    file: new SegmentFile({ file: opened, segment, segmentBytes, end: durable.end, turn: 1 }),
    durable,
    link,
  };
}

/** Header, both slots, and the first group. */
function firstPages(options: BeginSegmentOptions, records: Uint8Array[], durable: DurablePoint): Uint8Array {
  const { segment, segmentBytes, state, link } = options;
  const pages = new Uint8Array(roundUp(durable.end, PAGE_BYTES));
  const header = {
    segment,
    segmentBytes,
    firstSequence: link.sequence,
    oldestSegment: state.oldestSegment(segment),
    previousHash: link.previousHash,
  };
  pages.set(encodeSegmentHeader(header));
  for (const turn of [0, 1]) {
    pages.set(encodeAcknowledgement({ ...durable, segment, continued: false, turn }), slotOffset(turn));
  }
  let offset = RECORDS_OFFSET;
  for (const record of records) {
    pages.set(record, offset);
    offset += record.length;
  }
  return pages;
}

function startRecord(state: LogState): Uint8Array {
  const { snapshot } = state;
  const draft = new RecordDraft(
    new Uint8Array(roundUp(512 + (snapshot?.data.length ?? 0), RECORD_ALIGNMENT)),
  );
  draft.start(state.asStart());
  if (snapshot !== undefined) draft.snapshot(snapshot);
  return draft.finish();
}

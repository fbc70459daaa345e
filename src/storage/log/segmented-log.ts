// The Raft log on disk: append-only segments of chained records (docs/internals/log-format.md). Synchronous,
// without clock, timer or randomness, so the same class runs on a dedicated thread and inside the simulator.
// Takes no lock: its caller already holds the data directory's lock.
import { assert } from "#lib/base/assert.ts";
import { type Disk, DiskError } from "../disk/disk.ts";
import { type DiskSpaceLevel, isNoSpace } from "../disk/disk-space.ts";
import { BufferPool, draftWrites } from "./draft-writes.ts";
import { PAGE_BYTES, positionOf, roundUp, segmentName } from "./format/layout.ts";
import { type ChainLink, sealRecord } from "./format/record.ts";
import { LogDamageError, LogFailure } from "./log-errors.ts";
import { checkLimits, DEFAULT_LOG_LIMITS, type LogLimits } from "./log-limits.ts";
import { LogReader } from "./log-reader.ts";
import type { LogState } from "./log-state.ts";
import type { LogWrite } from "./log-write.ts";
import { discardDamage } from "./recovery/discard-damage.ts";
import { recoverLog } from "./recovery/recover-log.ts";
import { beginSegment, type DurablePoint, durablePoint, type SegmentFile } from "./segment-file.ts";
import type { SpareSegments } from "./spare-segments.ts";

export interface OpenLogOptions {
  disk: Disk;
  /** Created if absent; its parent must exist durably. Must hold no other files. */
  directory: string;
  limits?: LogLimits;
  /** `refuse` when the rest of the node's data proves that there must be a log. */
  whenAbsent?: "create" | "refuse";
  /** Absent: the disk counts as ample, and a full one fails the log. */
  space?: LogSpace;
}

export interface LogSpace {
  level(): DiskSpaceLevel;
  /** Runs `allocate`, and repeats it while it fails because the disk lacks these bytes. */
  withRoom(bytes: number, allocate: () => void): void;
}

const UNWATCHED: LogSpace = { level: () => "ample", withRoom: (_bytes, allocate) => allocate() };

/** A spare is begun once this much of the current segment is used, and is ready when the segment is full. */
const SPARE_FROM = 0.5;

export class SegmentedLog {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #limits: LogLimits;
  readonly #state: LogState;
  readonly #reader: LogReader;
  readonly #buffers: BufferPool;
  readonly #spare: SpareSegments;
  readonly #space: LogSpace;
  #current: SegmentFile;
  #oldestSegment: number;
  /** The link that the next record continues. */
  #link: ChainLink;
  #durable: DurablePoint;
  /** Whether a durable acknowledgement slot records the log's end. */
  #isNoted = true;
  #group: Uint8Array[] = [];
  #groupBytes = 0;
  #failure: LogFailure | undefined;
  /** Size of the segment when the disk had no space for a spare: the next attempt follows its growth. */
  #noSpareAt = -1;
  /** No spare is prepared during this segment, because that may be what filled the disk. */
  #shortInSegment = 0;

  /**
   * Reads and checks the whole log, cuts off a torn tail, and syncs the rest.
   * @throws LogDamageError, LogFormatError, LogFailure
   */
  static open(options: OpenLogOptions): SegmentedLog {
    checkLimits(options.limits ?? DEFAULT_LOG_LIMITS);
    try {
      return new SegmentedLog(options);
    } catch (error) {
      throw error instanceof DiskError ? new LogFailure(error.message, { cause: error }) : error;
    }
  }

  /**
   * Like `open`, but discards damaged records that the checkpoint has made unnecessary.
   * @returns also the file, the offset and what was wrong there
   */
  static openPastDamage(options: OpenLogOptions): { log: SegmentedLog; discarded?: string } {
    try {
      return { log: SegmentedLog.open(options) };
    } catch (error) {
      const { disk, directory, limits = DEFAULT_LOG_LIMITS } = options;
      if (!(error instanceof LogDamageError) || !discardDamage(disk, directory, limits)) throw error;
      return { log: SegmentedLog.open(options), discarded: error.finding };
    }
  }

  private constructor({
    disk,
    directory,
    limits = DEFAULT_LOG_LIMITS,
    whenAbsent = "create",
    space = UNWATCHED,
  }: OpenLogOptions) {
    const recovered = recoverLog({ disk, directory, segmentBytes: limits.segmentBytes, whenAbsent });
    this.#disk = disk;
    this.#directory = directory;
    this.#limits = limits;
    this.#state = recovered.state;
    this.#reader = new LogReader(disk, directory, recovered.state);
    this.#buffers = new BufferPool(limits.recordBytes);
    this.#spare = recovered.spare;
    this.#space = space;
    this.#current = recovered.current;
    this.#oldestSegment = recovered.oldestSegment;
    this.#link = recovered.link;
    this.#durable = recovered.durable;
  }

  /** The log's state. Changes with every write: read it between two calls only. */
  get state(): LogState {
    return this.#state;
  }

  get reader(): LogReader {
    return this.#reader;
  }

  /**
   * Makes `writes` durable in order, all with one sync as long as they fit one group and one segment.
   * @throws LogFailure; InvariantError when a write breaks a rule of LogWrite
   */
  write(writes: readonly LogWrite[]): void {
    const records = draftWrites(writes, this.#limits, (bytes) => this.#buffers.take(bytes));
    this.append(records);
    for (const record of records) this.#buffers.release(record);
  }

  /** `write` for records that were drafted elsewhere. Seals them in place; returns the position of each. */
  append(records: readonly Uint8Array[]): Float64Array {
    return this.#changing(() => {
      const positions = Float64Array.from(records, (record) => this.#stage(record));
      this.#flush();
      this.#removeUnneeded();
      this.#releaseSpares();
      return positions;
    });
  }

  /** Records the end of the last group as durable, if no later group did. For pauses between writes. */
  acknowledge(): void {
    this.#changing(() => {
      if (this.#isNoted) return;
      this.#current.acknowledge(this.#durable, false);
      this.#current.sync();
      this.#isNoted = true;
    });
  }

  /**
   * Starts a new segment if `segment` is the current one, so that compaction can delete it. On a full disk it
   * does nothing.
   */
  leave(segment: number): void {
    if (segment !== this.#current.segment) return;
    this.#changing(() => {
      try {
        this.#spare.complete();
      } catch (error) {
        if (isNoSpace(error)) return;
        throw error;
      }
      this.#roll();
    });
  }

  get needsAcknowledge(): boolean {
    return !this.#isNoted;
  }

  /** Whether the next segment's file is behind schedule. A disk that is nearly full gets none in advance. */
  get needsSpare(): boolean {
    if (this.#current.nextOffset === this.#noSpareAt) return false;
    if (this.#current.segment === this.#shortInSegment) return false;
    const used = this.#usedShare;
    if (used <= SPARE_FROM || this.#space.level() !== "ample") return false;
    return this.#spare.progress < Math.min(1, (used - SPARE_FROM) / (0.9 - SPARE_FROM));
  }

  /**
   * Prepares one slice of the next segment's file. Without these calls the pause is longer when the segment
   * is full. A full disk is not a failure yet: all written data is safe.
   */
  prepareSpare(): void {
    this.#changing(() => {
      try {
        this.#spare.prepareSlice();
      } catch (error) {
        if (!isNoSpace(error)) throw error;
        this.#noSpareAt = this.#current.nextOffset;
      }
    });
  }

  /** Records the durable end and closes the files. */
  close(): void {
    if (this.#failure === undefined) this.acknowledge();
    this.#failure ??= new LogFailure(`${this.#directory} is closed`);
    this.#reader.close();
    this.#spare.close();
    this.#current.close();
  }

  /** Below `short`, another program may take the space, so a spare that is needed soon stays. */
  #releaseSpares(): void {
    const level = this.#space.level();
    if (level === "ample") return;
    this.#shortInSegment = this.#current.segment;
    this.#spare.release(level !== "short" && this.#usedShare > SPARE_FROM ? 1 : 0);
  }

  get #usedShare(): number {
    return this.#current.nextOffset / this.#current.segmentBytes;
  }

  #changing<T>(change: () => T): T {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return change();
    } catch (error) {
      // After an invariant violation, too, memory and disk may disagree until the log is reopened.
      const reason = error instanceof Error ? error.message : String(error);
      this.#failure = new LogFailure(reason, { cause: error });
      throw error instanceof DiskError ? this.#failure : error;
    }
  }

  /** Adds a record to the next group, and to the state in memory. */
  #stage(record: Uint8Array): number {
    if (this.#group.length > 0 && this.#groupBytes + record.length > this.#limits.groupBytes) this.#flush();
    if (!this.#current.hasRoomFor(roundUp(this.#groupBytes + record.length, PAGE_BYTES))) {
      this.#flush();
      this.#roll();
      assert(
        this.#current.hasRoomFor(roundUp(record.length, PAGE_BYTES)),
        "a record is larger than a segment",
      );
    }
    const position = positionOf(this.#current.segment, this.#current.nextOffset + this.#groupBytes);
    this.#seal(record);
    this.#apply(record, position);
    this.#group.push(record);
    this.#groupBytes += record.length;
    return position;
  }

  /** The log must be valid after each record, since a write can wait or be killed there. */
  #apply(record: Uint8Array, position: number): void {
    const state = this.#state;
    // In an older log, an interrupted write may have left a commit index without its entries.
    const inherited = state.writtenCommit > state.lastIndex ? state.writtenCommit : undefined;
    state.apply(record, position);
    const isValid = state.writtenCommit <= state.lastIndex || state.writtenCommit === inherited;
    assert(isValid, "the commit index lies beyond the log");
  }

  #seal(record: Uint8Array): void {
    const previousHash = sealRecord(record, this.#link);
    this.#link = { sequence: this.#link.sequence + 1, previousHash };
  }

  /** Writes one group's records and the previous group's acknowledgement, with one sync. */
  #flush(): void {
    if (this.#group.length === 0) return;
    const end = this.#current.nextOffset + this.#groupBytes;
    this.#current.writeGroup(this.#group, this.#groupBytes);
    if (!this.#isNoted) this.#current.acknowledge(this.#durable, false);
    this.#current.sync();
    this.#group = [];
    this.#groupBytes = 0;
    this.#durable = durablePoint(this.#state, this.#link, end);
    this.#isNoted = false;
  }

  /** Starts a new segment. The old one's last acknowledgement records this, so a lost segment is detected. */
  #roll(): void {
    const old = this.#current;
    this.#space.withRoom(this.#spare.missingBytes, () => this.#spare.complete());
    const started = beginSegment({
      disk: this.#disk,
      directory: this.#directory,
      spare: this.#spare,
      segment: old.segment + 1,
      segmentBytes: this.#limits.segmentBytes,
      link: this.#link,
      state: this.#state,
    });
    old.acknowledge(this.#durable, true);
    old.sync();
    old.close();
    this.#current = started.file;
    this.#link = started.link;
    this.#durable = started.durable;
    this.#isNoted = true;
  }

  #removeUnneeded(): void {
    const oldest = this.#state.oldestSegment(this.#current.segment);
    if (oldest === this.#oldestSegment) return;
    this.#reader.releaseBefore(oldest);
    let isUnlinked = false;
    for (; this.#oldestSegment < oldest; this.#oldestSegment++) {
      const path = `${this.#directory}/${segmentName(this.#oldestSegment)}`;
      if (!this.#disk.exists(path) || this.#spare.recycle(path)) continue;
      this.#disk.unlink(path);
      isUnlinked = true;
    }
    if (isUnlinked) this.#disk.syncDirectory(this.#directory);
  }
}

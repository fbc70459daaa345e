// Reads entries back from segment files and checks each record again. Also works on another thread than the
// writer's: give it a state loaded from a dump, and `learn` each record that the writer reports as durable.
import { assert } from "#lib/base/assert.ts";
import { countWithin, type Entry } from "#raft/core/entry.ts";
import type { Disk, DiskFile } from "../disk/disk.ts";
import type { EntryLocation } from "./entry-index.ts";
import type { EntryHead, ItemVisitor } from "./format/items.ts";
import { offsetAt, segmentAt, segmentName } from "./format/layout.ts";
import { checkRecord } from "./format/record.ts";
import { visitItems } from "./format/visit-items.ts";
import { LogDamageError } from "./log-errors.ts";
import type { LogState } from "./log-state.ts";

interface CollectOptions {
  readonly path: string;
  /** Offset in the file at which `records` begin. */
  readonly offset: number;
  /** The bytes read: whole records, perhaps with the rest of a page between two of them. */
  readonly records: Uint8Array;
  /** The records hold the entries from `low` to `high` (exclusive). */
  readonly low: number;
  readonly high: number;
  readonly state: LogState;
}

/** @throws LogDamageError when a record changed since it was written */
function collectEntries({ path, offset, records, low, high, state }: CollectOptions): Entry[] {
  const found = new EntryCollector(low, high);
  let done = -1;
  for (let index = low; index < high; index++) {
    const recordOffset = offsetAt(state.locate(index)?.recordPosition ?? -1);
    if (recordOffset === done) continue;
    done = recordOffset;
    const check = checkRecord(records, recordOffset - offset);
    if (check.kind !== "record")
      throw new LogDamageError(path, recordOffset, "a record changed since it was written");
    const record = records.subarray(recordOffset - offset, recordOffset - offset + check.length);
    found.record = record;
    visitItems(record, { file: path, offset: recordOffset }, found);
  }
  const wrong = found.entries.find(
    (entry, at) => entry.index !== low + at || entry.term !== state.term(entry.index),
  );
  assert(
    found.entries.length === high - low && wrong === undefined,
    "a record does not hold the entries it should",
  );
  return found.entries;
}

/** A record may hold an entry and, after it, the one that replaced it: the later one counts. */
class EntryCollector implements ItemVisitor {
  readonly entries: Entry[] = [];
  record: Uint8Array = new Uint8Array(0);
  readonly #low: number;
  readonly #high: number;

  constructor(low: number, high: number) {
    this.#low = low;
    this.#high = high;
  }

  onEntry({ index, term, kind, dataOffset, dataBytes }: EntryHead): void {
    if (index < this.#low || index >= this.#high) return;
    const data = this.record.subarray(dataOffset, dataOffset + dataBytes);
    this.entries[index - this.#low] = { index, term, kind, data };
  }

  onStart(): void {}
  onInstall(): void {}
  onHardState(): void {}
  onTruncate(): void {}
  onSnapshot(): void {}
  onCheckpoint(): void {}
  onCompact(): void {}
}

const MAX_OPEN_FILES = 4;
/** Maximum size of one read, unless a single record is larger. */
const READ_BYTES = 1024 * 1024;

interface Extent {
  readonly segment: number;
  readonly offset: number;
  readonly bytes: number;
  /** The wanted entries, from `low` to `high` (exclusive). */
  readonly low: number;
  readonly high: number;
}

export class LogReader {
  readonly state: LogState;
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #files = new Map<number, DiskFile>();
  /** Entries up to here may be deleted at any moment. */
  #givenUp = 0;
  /** The segment of the last record that was learned. */
  #newestSegment = 0;

  constructor(disk: Disk, directory: string, state: LogState) {
    this.#disk = disk;
    this.#directory = directory;
    this.state = state;
  }

  /**
   * Entries from `low` to `high` (exclusive), as many as fit into `maxBytes` (of Raft's `entryBytes`) but at
   * least one. `undefined` when `low` is compacted. Their data shares memory with what was read.
   * @throws LogDamageError, DiskError
   */
  entries(low: number, high: number, maxBytes: number): Entry[] | undefined {
    if (!this.isReadable(low)) return undefined;
    assert(high <= this.state.lastIndex + 1, "entries beyond the log's end are asked for");
    const entries: Entry[] = [];
    const end = this.#endWithin(low, high, maxBytes);
    for (let next = low; next < end;) {
      const extent = this.#extentFrom(next, end);
      for (const entry of this.#read(extent)) entries.push(entry);
      next = extent.high;
    }
    return entries.slice(0, countWithin(entries, maxBytes));
  }

  #read({ segment, offset, bytes, low, high }: Extent): Entry[] {
    const path = `${this.#directory}/${segmentName(segment)}`;
    const records = new Uint8Array(bytes);
    const count = this.#open(segment, path).read(records, offset);
    return collectEntries({
      path,
      offset,
      records: records.subarray(0, count),
      low,
      high,
      state: this.state,
    });
  }

  /** Whether an entry is neither compacted nor about to be. */
  isReadable(index: number): boolean {
    return index >= this.state.firstIndex && index > this.#givenUp;
  }

  /** The segments that a start would read, as far as this reader knows them; 0: none. */
  get segments(): { readonly oldest: number; readonly newest: number } {
    const last = this.state.locate(this.state.lastIndex)?.recordPosition ?? 0;
    const newest = Math.max(this.#newestSegment, segmentAt(last));
    return { oldest: this.state.oldestSegment(newest), newest };
  }

  /** Whether the writer may have deleted or reused a segment. */
  isReleased(segment: number): boolean {
    const kept = this.state.locate(Math.max(this.state.firstIndex, this.#givenUp + 1));
    return segment < (kept === undefined ? this.segments.newest : segmentAt(kept.recordPosition));
  }

  /** Adds a record that the writer made durable at `position`. */
  learn(record: Uint8Array, position: number): void {
    this.state.apply(record, position);
    this.#newestSegment = segmentAt(position);
    this.releaseBefore(this.state.oldestSegment(segmentAt(position)));
  }

  /** Reads nothing up to `index` from now on: the writer has been asked to delete it. */
  giveUpThrough(index: number): void {
    this.#givenUp = index;
  }

  /** Closes segments that are about to be deleted or overwritten. */
  releaseBefore(oldest: number): void {
    for (const segment of [...this.#files.keys()]) if (segment < oldest) this.#release(segment);
  }

  close(): void {
    for (const segment of [...this.#files.keys()]) this.#release(segment);
  }

  /** The last entry to consider: Raft counts at least the data, so no entry that fits is left out. */
  #endWithin(low: number, high: number, maxBytes: number): number {
    let bytes = 0;
    for (let index = low; index < high; index++) {
      bytes += this.#locate(index).dataBytes;
      if (bytes > maxBytes) return Math.max(index, low + 1);
    }
    return high;
  }

  /** As many adjacent records from entry `low` on as fit into one read. */
  #extentFrom(low: number, end: number): Extent {
    const first = this.#locate(low);
    const segment = segmentAt(first.recordPosition);
    let stop = first.recordPosition + first.recordBytes;
    let high = low + 1;
    for (; high < end; high++) {
      const { recordPosition, recordBytes } = this.#locate(high);
      const fits = recordPosition + recordBytes - first.recordPosition <= READ_BYTES;
      if (segmentAt(recordPosition) !== segment || !(fits || recordPosition < stop)) break;
      stop = recordPosition + recordBytes;
    }
    const offset = offsetAt(first.recordPosition);
    return { segment, offset, bytes: stop - first.recordPosition, low, high };
  }

  #locate(index: number): EntryLocation {
    const location = this.state.locate(index);
    assert(location !== undefined, "an entry of the log has no place in its index");
    return location;
  }

  #open(segment: number, path: string): DiskFile {
    const open = this.#files.get(segment) ?? this.#disk.open(path, "read");
    this.#files.delete(segment); // reinserted below: the map is in order of use
    this.#files.set(segment, open);
    const oldest = this.#files.keys().next().value;
    if (this.#files.size > MAX_OPEN_FILES && oldest !== undefined) this.#release(oldest);
    return open;
  }

  #release(segment: number): void {
    this.#files.get(segment)?.close();
    this.#files.delete(segment);
  }
}

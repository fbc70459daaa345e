// Positions of the log's entries on disk: sixteen bytes an entry in typed arrays, found without a search.
import { assert } from "#lib/base/assert.ts";

interface EntryBlockDump {
  readonly base: number;
  readonly recordPositions: Float64Array<ArrayBuffer>;
  readonly recordBytes: Uint32Array<ArrayBuffer>;
  readonly dataBytes: Uint32Array<ArrayBuffer>;
}

/** A fixed run of an entry index, beginning at entry `base`. */
class EntryBlock {
  readonly base: number;
  readonly #recordPositions: Float64Array<ArrayBuffer>;
  readonly #recordBytes: Uint32Array<ArrayBuffer>;
  readonly #dataBytes: Uint32Array<ArrayBuffer>;

  constructor(base: number, entries: number, dump?: EntryBlockDump) {
    this.base = base;
    this.#recordPositions = dump?.recordPositions ?? new Float64Array(entries);
    this.#recordBytes = dump?.recordBytes ?? new Uint32Array(entries);
    this.#dataBytes = dump?.dataBytes ?? new Uint32Array(entries);
  }

  static load(dump: EntryBlockDump): EntryBlock {
    return new EntryBlock(dump.base, dump.recordPositions.length, dump);
  }

  dump(): EntryBlockDump {
    return {
      base: this.base,
      recordPositions: this.#recordPositions.slice(),
      recordBytes: this.#recordBytes.slice(),
      dataBytes: this.#dataBytes.slice(),
    };
  }

  /** The log thread can go for millions of entries without a major collection. */
  free(): void {
    for (const { buffer } of [this.#recordPositions, this.#recordBytes, this.#dataBytes]) buffer.transfer(0);
  }

  set(index: number, location: EntryLocation): void {
    const at = index - this.base;
    this.#recordPositions[at] = location.recordPosition;
    this.#recordBytes[at] = location.recordBytes;
    this.#dataBytes[at] = location.dataBytes;
  }

  get(index: number): EntryLocation {
    const at = index - this.base;
    return {
      recordPosition: this.#recordPositions[at] ?? 0,
      recordBytes: this.#recordBytes[at] ?? 0,
      dataBytes: this.#dataBytes[at] ?? 0,
    };
  }
}

const BLOCK_ENTRIES = 1024;

/** An index as plain values that can be sent to another thread. */
export interface EntryIndexDump {
  readonly next: number;
  readonly first: number;
  readonly blocks: readonly EntryBlockDump[];
}

/** Entries `first` to `last` without a gap; empty while `last` is `first - 1`. */
export class EntryIndex {
  #first: number;
  #next: number;
  /** Consecutive runs of entries; only the first and the last may be partly in use. */
  #blocks: EntryBlock[] = [];

  constructor(first: number) {
    this.#first = first;
    this.#next = first;
  }

  static load(dump: EntryIndexDump): EntryIndex {
    const index = new EntryIndex(dump.first);
    index.#next = dump.next;
    index.#blocks = dump.blocks.map(EntryBlock.load);
    return index;
  }

  dump(): EntryIndexDump {
    return { first: this.#first, next: this.#next, blocks: this.#blocks.map((block) => block.dump()) };
  }

  get first(): number {
    return this.#first;
  }

  get last(): number {
    return this.#next - 1;
  }

  append(location: EntryLocation): void {
    let block = this.#blocks.at(-1);
    if (block === undefined || this.#next === block.base + BLOCK_ENTRIES) {
      block = new EntryBlock(this.#next, BLOCK_ENTRIES);
      this.#blocks.push(block);
    }
    block.set(this.#next, location);
    this.#next++;
  }

  /** `undefined` outside `first` … `last`. */
  locate(index: number): EntryLocation | undefined {
    if (index < this.#first || index >= this.#next) return undefined;
    const firstBase = this.#blocks[0]?.base ?? 0;
    const block = this.#blocks[Math.floor((index - firstBase) / BLOCK_ENTRIES)];
    assert(block !== undefined, "an entry of the log has no place in its index");
    return block.get(index);
  }

  truncateFrom(index: number): void {
    if (index >= this.#next) return;
    assert(index >= this.#first, "the log is truncated before its first entry");
    this.#next = index;
    while ((this.#blocks.at(-1)?.base ?? -1) >= index) this.#blocks.pop();
  }

  /** Forgets entries up to `index`. If that is beyond the last one, the empty log continues there. */
  dropThrough(index: number): void {
    if (index < this.#first) return;
    this.#first = index + 1;
    const unused =
      this.#next > this.#first
        ? this.#blocks.findIndex((block) => block.base + BLOCK_ENTRIES > this.#first)
        : this.#blocks.length;
    for (const block of this.#blocks.splice(0, unused)) block.free();
    this.#next = Math.max(this.#next, this.#first);
  }
}

export interface EntryLocation {
  /** Position of the record that holds the entry (`positionOf`). */
  readonly recordPosition: number;
  readonly recordBytes: number;
  readonly dataBytes: number;
}

// Terms of the log's entries. They change only with the leader, so run-length encoding keeps them small.
export interface TermRunsDump {
  readonly starts: readonly number[];
  readonly terms: readonly number[];
}

/** Terms of consecutive entries from `first`; the entry before the log's first one is among them. */
export class TermRuns {
  #starts: number[];
  #terms: number[];

  constructor(first: number, term: number) {
    this.#starts = [first];
    this.#terms = [term];
  }

  static load(dump: TermRunsDump): TermRuns {
    const runs = new TermRuns(0, 0);
    runs.#starts = [...dump.starts];
    runs.#terms = [...dump.terms];
    return runs;
  }

  dump(): TermRunsDump {
    return { starts: this.#starts, terms: this.#terms };
  }

  /** `index` must follow the last appended one. */
  append(index: number, term: number): void {
    if (this.#terms.at(-1) === term) return;
    this.#starts.push(index);
    this.#terms.push(term);
  }

  /** `index` must be within the recorded range. */
  termAt(index: number): number {
    let low = 0;
    let high = this.#starts.length - 1;
    if (index >= (this.#starts[high] ?? 0)) low = high;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.#starts[middle] ?? 0) <= index) low = middle;
      else high = middle - 1;
    }
    return this.#terms[low] ?? 0;
  }

  truncateFrom(index: number): void {
    while (this.#starts.length > 1 && (this.#starts.at(-1) ?? 0) >= index) {
      this.#starts.pop();
      this.#terms.pop();
    }
  }

  dropBefore(index: number): void {
    let unused = 0;
    while (unused + 1 < this.#starts.length && (this.#starts[unused + 1] ?? 0) <= index) unused++;
    this.#starts.splice(0, unused);
    this.#terms.splice(0, unused);
  }
}

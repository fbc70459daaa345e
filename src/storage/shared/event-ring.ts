// The newest events of this node: a ring in shared memory that the applying thread fills with whole entries
// and all request threads read. No thread waits for another: a reader that falls behind too far is told so.
// A second ring holds receipts (receipts.ts).
import { assert } from "#lib/base/assert.ts";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { setUint32At, setUint64At, uint32At } from "#lib/base/bytes.ts";
import { CellWaiters } from "./cell-waiters.ts";

/** Eight-byte cells before the records. */
const CELLS = [
  /** Position after the newest record. Positions count all bytes ever written. */
  "head",
  /** Position of the oldest record that is whole. */
  "tail",
  /** All events of entries after this index are in the ring. */
  "since",
  /** Index of the last applied entry: its events are in the ring, if it has any. */
  "applied",
] as const;
const HEAD_BYTES = CELLS.length * 8;
const AT = { head: 0, tail: 1, since: 2, applied: 3 } as const satisfies Record<
  (typeof CELLS)[number],
  number
>;

/** About 40,000 events. */
export const EVENT_RING_BYTES = HEAD_BYTES + 8 * 1024 * 1024;
/** A record: length(4) index(8) logTimeMs(8), then the entry's events as the core encodes them. */
const RECORD_HEAD_BYTES = 20;

/** In place of an entry's events: its changes are not announced. */
export const UNANNOUNCED = Uint8Array.of(0);

export interface EntryEvents {
  readonly index: number;
  readonly logTimeMs: number;
  readonly bytes: Uint8Array;
}

class RingMemory {
  readonly cells: BigInt64Array;
  readonly bytes: Uint8Array;

  constructor(memory: SharedArrayBuffer) {
    this.cells = new BigInt64Array(memory, 0, CELLS.length);
    this.bytes = new Uint8Array(memory, HEAD_BYTES);
  }

  get(cell: keyof typeof AT): number {
    return Number(Atomics.load(this.cells, AT[cell]));
  }

  set(cell: keyof typeof AT, value: number): void {
    Atomics.store(this.cells, AT[cell], BigInt(value));
  }

  copy(position: number, length: number): Uint8Array {
    const at = position % this.bytes.length;
    const copied = new Uint8Array(length);
    const first = this.bytes.subarray(at, at + length);
    copied.set(first);
    if (first.length < length) copied.set(this.bytes.subarray(0, length - first.length), first.length);
    return copied;
  }

  put(position: number, part: Uint8Array): void {
    const at = position % this.bytes.length;
    const room = this.bytes.length - at;
    if (part.length <= room) {
      this.bytes.set(part, at);
      return;
    }
    this.bytes.set(part.subarray(0, room), at);
    this.bytes.set(part.subarray(room));
  }
}

export class EventRingWriter {
  readonly #memory: RingMemory;
  readonly #head = new Uint8Array(RECORD_HEAD_BYTES);

  constructor(memory: SharedArrayBuffer) {
    this.#memory = new RingMemory(memory);
  }

  /** Discards all events up to `index`, and tells every reader that it has missed some. */
  reset(index: number): void {
    const memory = this.#memory;
    memory.set("since", index);
    // Skipping a position also invalidates readers that had read everything.
    const next = memory.get("head") + 1;
    memory.set("tail", next);
    memory.set("head", next);
    memory.set("applied", index);
    Atomics.notify(memory.cells, AT.head);
  }

  /** Readers of the state already see the entries, of which `applied` is the last. */
  publish(entries: readonly EntryEvents[], applied: number): void {
    for (const entry of entries) this.#append(entry);
    this.#memory.set("applied", applied);
    if (entries.length > 0) Atomics.notify(this.#memory.cells, AT.head);
  }

  #append({ index, logTimeMs, bytes }: EntryEvents): void {
    const memory = this.#memory;
    const length = RECORD_HEAD_BYTES + bytes.length;
    if (length > memory.bytes.length / 4 || (bytes.length === 1 && bytes[0] === UNANNOUNCED[0])) {
      this.reset(index);
      return;
    }
    const head = memory.get("head");
    this.#makeRoom(head + length - memory.bytes.length);
    setUint32At(this.#head, 0, length);
    setUint64At(this.#head, 4, index);
    setUint64At(this.#head, 12, logTimeMs);
    memory.put(head, this.#head);
    memory.put(head + RECORD_HEAD_BYTES, bytes);
    memory.set("head", head + length);
  }

  /** Evicts the oldest records, before their bytes are overwritten. */
  #makeRoom(until: number): void {
    const memory = this.#memory;
    let tail = memory.get("tail");
    if (tail >= until) return;
    let since = memory.get("since");
    while (tail < until) {
      const head = memory.copy(tail, RECORD_HEAD_BYTES);
      since = new ByteReader(head, 4).u64();
      tail += uint32At(head, 0);
    }
    memory.set("since", since);
    memory.set("tail", tail);
  }
}

export interface RingPage {
  readonly entries: readonly EntryEvents[];
  readonly next: number;
}

export interface RingPlace {
  readonly position: number;
  /** All events up to this index are before the position. */
  readonly index: number;
}

/** Distance between two marks. Scanning it takes a fraction of a millisecond. */
const MARK_BYTES = 32 * 1024;

/** Used by request threads. It keeps no position: each subscriber has its own. */
export class EventRingReader {
  readonly #memory: RingMemory;
  readonly #waiters: CellWaiters;
  /** Places in the ring by rising position: a search begins at the last one before its entry. */
  #marks: RingPlace[] = [];

  constructor(memory: SharedArrayBuffer) {
    this.#memory = new RingMemory(memory);
    this.#waiters = new CellWaiters(this.#memory.cells, AT.head);
  }

  /** The position after the newest record. */
  get end(): RingPlace {
    // In this order an entry that is applied meanwhile is read twice, never missed.
    const index = this.#memory.get("applied");
    return { index, position: this.#memory.get("head") };
  }

  /** Resolves when there are records after `position`, or `signal` aborts. */
  changed(position: number, signal: AbortSignal): Promise<void> {
    return this.#waiters.wait(BigInt(position), signal);
  }

  /** Whether the records from `position` on are all there. */
  holds(position: number): boolean {
    return this.#memory.get("tail") <= position;
  }

  /** Where the first entry from `index` on begins. `undefined`: earlier ones are gone, perhaps unread. */
  positionOf(index: number): number | undefined {
    const memory = this.#memory;
    const head = memory.get("head");
    const tail = memory.get("tail");
    const mark = this.#marks.findLast((known) => known.index < index && known.position >= tail);
    let position = mark?.position ?? tail;
    while (position < head) {
      const record = memory.copy(position, RECORD_HEAD_BYTES);
      if (memory.get("tail") > position) return undefined;
      const found = new ByteReader(record, 4).u64();
      if (found >= index) break;
      position += uint32At(record, 0);
      this.#mark({ index: found, position }, tail);
    }
    return memory.get("since") < index && memory.get("tail") <= position ? position : undefined;
  }

  #mark(place: RingPlace, tail: number): void {
    const last = this.#marks.at(-1);
    if (last !== undefined && place.position < last.position + MARK_BYTES) return;
    if (this.#marks[0] !== undefined && this.#marks[0].position < tail)
      this.#marks = this.#marks.filter(({ position }) => position >= tail);
    this.#marks.push(place);
  }

  /** @param most bytes; at least a record is read. @returns `undefined` when those at `position` are gone */
  read(position: number, most: number): RingPage | undefined {
    const memory = this.#memory;
    const available = memory.get("head") - position;
    if (memory.get("tail") > position) return undefined;
    if (available === 0) return { entries: [], next: position };
    const first = uint32At(memory.copy(position, 4), 0);
    // Both are checked again below, since the writer may be overwriting this range.
    const length = Math.min(available, Math.max(most, first));
    const bytes = memory.copy(position, length);
    if (memory.get("tail") > position) return undefined;
    assert(first >= RECORD_HEAD_BYTES, "a record of the ring has a head");
    return recordsIn(bytes, position);
  }
}

function recordsIn(bytes: Uint8Array, position: number): RingPage {
  const entries: EntryEvents[] = [];
  let at = 0;
  while (at + RECORD_HEAD_BYTES <= bytes.length) {
    const length = uint32At(bytes, at);
    if (at + length > bytes.length) break;
    const input = new ByteReader(bytes.subarray(at + 4, at + length));
    entries.push({ index: input.u64(), logTimeMs: input.u64(), bytes: input.raw(input.remaining) });
    at += length;
  }
  return { entries, next: position + at };
}

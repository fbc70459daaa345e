// The previous values of recent writes, in memory that all threads share. While a view is open, the writer
// records them before it writes each batch. Keys and values have separate rings, so that large values cannot
// displace the keys, which are all that a list needs.
import type { StateWrite } from "../../state/applied-state.ts";
import { ByteRing } from "./byte-ring.ts";

export interface UndoMemory {
  readonly cells: SharedArrayBuffer;
  readonly keys: SharedArrayBuffer;
  readonly values: SharedArrayBuffer;
}

/** A record as it was before one write. */
export interface Undo {
  readonly key: string;
  /** Its position in the journal. */
  readonly position: number;
  readonly valuePosition: number;
  /** `undefined`: the record did not exist. */
  readonly valueBytes: number | undefined;
}

const MIB = 1024 * 1024;

/** The number of open views. */
const VIEWS = 0;
/** 1 while a batch may be written without being recorded. */
const UNRECORDED = 1;
/** The end of the journal, including a batch that is being written. */
const RECORDED = 2;
/** The end of the journal as of the last completed batch. */
const WRITTEN = 3;

/** An entry is valuePosition(8) valueBytes(4) keyBytes(4) key. */
const HEADER_BYTES = 16;
const ABSENT = -1;

export class UndoJournal {
  readonly #cells: BigInt64Array;
  readonly #keys: ByteRing;
  readonly #values: ByteRing;

  static memory({ keyBytes = 16 * MIB, valueBytes = 32 * MIB } = {}): UndoMemory {
    return {
      cells: new SharedArrayBuffer(4 * BigInt64Array.BYTES_PER_ELEMENT),
      keys: ByteRing.memory(keyBytes),
      values: ByteRing.memory(valueBytes),
    };
  }

  constructor({ cells, keys, values }: UndoMemory) {
    this.#cells = new BigInt64Array(cells);
    this.#keys = new ByteRing(keys);
    this.#values = new ByteRing(values);
  }

  get end(): number {
    return Number(Atomics.load(this.#cells, RECORDED));
  }

  /** The position at which a view that opens now starts: it sees every completed batch. */
  get written(): number {
    return Number(Atomics.load(this.#cells, WRITTEN));
  }

  get keyCapacity(): number {
    return this.#keys.capacity;
  }

  get limits(): string {
    return `${this.#keys.capacity / MIB} MiB of keys or ${this.#values.capacity / MIB} MiB of values`;
  }

  /**
   * Writes one batch at a time. The writer raises its flag and then counts the views, and `subscribe` does
   * the reverse. So either the batch is recorded, or the new view waits for it.
   */
  async write(previous: () => readonly StateWrite[], write: () => Promise<void>): Promise<void> {
    const cells = this.#cells;
    Atomics.store(cells, UNRECORDED, 1n);
    try {
      if (Atomics.load(cells, VIEWS) > 0n) {
        this.#admitViews();
        this.#record(previous());
      } else if (this.end > 0) this.#reset();
      await write();
    } finally {
      Atomics.store(cells, WRITTEN, Atomics.load(cells, RECORDED));
      this.#admitViews();
    }
  }

  /** Once this resolves, every batch after `written` is recorded until `unsubscribe`. */
  async subscribe(): Promise<void> {
    Atomics.add(this.#cells, VIEWS, 1n);
    while (Atomics.load(this.#cells, UNRECORDED) === 1n)
      await Atomics.waitAsync(this.#cells, UNRECORDED, 1n).value;
  }

  unsubscribe(): void {
    Atomics.sub(this.#cells, VIEWS, 1n);
  }

  /** @returns `undefined` if the entries were overwritten */
  read(start: number, end: number): Undo[] | undefined {
    const bytes = this.#keys.read(start, end - start);
    if (bytes === undefined) return undefined;
    const entries: Undo[] = [];
    for (let at = 0; at < bytes.length;) {
      const valueBytes = bytes.readInt32LE(at + 8);
      const next = at + HEADER_BYTES + bytes.readInt32LE(at + 12);
      entries.push({
        key: bytes.toString("utf8", at + HEADER_BYTES, next),
        position: start + at,
        valuePosition: bytes.readDoubleLE(at),
        valueBytes: valueBytes === ABSENT ? undefined : valueBytes,
      });
      at = next;
    }
    return entries;
  }

  /** @returns `undefined` if the value was overwritten */
  readValue(position: number, length: number): Uint8Array | undefined {
    return this.#values.read(position, length);
  }

  #record(previous: readonly StateWrite[]): void {
    const size = previous.reduce((sum, { key }) => sum + HEADER_BYTES + Buffer.byteLength(key), 0);
    const bytes = Buffer.allocUnsafe(size);
    let at = 0;
    for (const { key, value } of previous) {
      const keyBytes = bytes.write(key, at + HEADER_BYTES);
      bytes.writeDoubleLE(value ? this.#values.append(value) : 0, at);
      bytes.writeInt32LE(value?.length ?? ABSENT, at + 8);
      bytes.writeInt32LE(keyBytes, at + 12);
      at += HEADER_BYTES + keyBytes;
    }
    Atomics.store(this.#cells, RECORDED, BigInt(this.#keys.append(bytes) + size));
  }

  #reset(): void {
    this.#keys.reset();
    this.#values.reset();
    Atomics.store(this.#cells, RECORDED, 0n);
  }

  #admitViews(): void {
    Atomics.store(this.#cells, UNRECORDED, 0n);
    Atomics.notify(this.#cells, UNRECORDED);
  }
}

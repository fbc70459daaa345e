// The newest bytes that one thread has appended, for other threads to read. Positions count all bytes since
// the last reset.
const HEADER_BYTES = BigInt64Array.BYTES_PER_ELEMENT;

export class ByteRing {
  readonly capacity: number;
  /** Advances before the bytes are written, so that readers notice when theirs are overwritten. */
  readonly #end: BigInt64Array;
  readonly #bytes: Uint8Array;

  static memory(capacity: number): SharedArrayBuffer {
    return new SharedArrayBuffer(HEADER_BYTES + capacity);
  }

  constructor(memory: SharedArrayBuffer) {
    this.#end = new BigInt64Array(memory, 0, 1);
    this.#bytes = new Uint8Array(memory, HEADER_BYTES);
    this.capacity = this.#bytes.length;
  }

  /** @returns the position of `bytes` */
  append(bytes: Uint8Array): number {
    const position = Number(Atomics.add(this.#end, 0, BigInt(bytes.length)));
    if (bytes.length > this.capacity) return position;
    const at = position % this.capacity;
    this.#bytes.set(bytes.subarray(0, this.capacity - at), at);
    this.#bytes.set(bytes.subarray(this.capacity - at));
    return position;
  }

  /** @returns a copy; `undefined` if the bytes were overwritten */
  read(position: number, length: number): Buffer | undefined {
    if (length > this.capacity) return undefined;
    const at = position % this.capacity;
    const first = this.#bytes.subarray(at, at + length);
    const copy = Buffer.concat([first, this.#bytes.subarray(0, length - first.length)]);
    // Unlike a load, an addition cannot be reordered before the copy.
    return Number(Atomics.add(this.#end, 0, 0n)) - position <= this.capacity ? copy : undefined;
  }

  /** Only while there is no reader. Memory that is never reached again stays unallocated. */
  reset(): void {
    Atomics.store(this.#end, 0, 0n);
  }
}

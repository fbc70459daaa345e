// Reads the output of ByteWriter. Running past the end throws: lengths come from disk or from a peer.
import { uint32At } from "./bytes.ts";

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  /** @returns the offset of the skipped bytes */
  skip(length: number): number {
    return this.#take(length);
  }

  u8(): number {
    return this.#bytes[this.#take(1)] ?? 0;
  }

  u16(): number {
    const at = this.#take(2);
    return ((this.#bytes[at] ?? 0) << 8) | (this.#bytes[at + 1] ?? 0);
  }

  u32(): number {
    return uint32At(this.#bytes, this.#take(4));
  }

  /** @throws RangeError when the value is not a safe integer */
  u64(): number {
    const at = this.#take(8);
    const value = uint32At(this.#bytes, at) * 0x1_0000_0000 + uint32At(this.#bytes, at + 4);
    if (!Number.isSafeInteger(value)) throw new RangeError("integer out of range");
    return value;
  }

  /** Shares memory with the bytes that are read. */
  raw(length: number): Uint8Array {
    const at = this.#take(length);
    return this.#bytes.subarray(at, at + length);
  }

  text16(): string {
    return utf8.decode(this.raw(this.u16()));
  }

  #take(count: number): number {
    const at = this.#offset;
    if (at + count > this.#bytes.length) throw new RangeError("input is truncated");
    this.#offset = at + count;
    return at;
  }
}

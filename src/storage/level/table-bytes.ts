// Checksums and integers in LevelDB's files. A checksum is a CRC32C, rotated and offset so that a checksum
// over bytes that contain checksums stays sound (LevelDB's util/crc32c.h).
import { crc32c } from "node:zlib";

const DELTA = 0xa282ead8;

/** Whether the four bytes at `at` are the checksum of those from `start` to `end`. */
export function hasChecksum(bytes: Uint8Array, at: number, [start, end]: readonly [number, number]): boolean {
  const crc = crc32c(bytes.subarray(start, end));
  const masked = (((crc >>> 15) | (crc << 17)) + DELTA) >>> 0;
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(at, true) === masked;
}

/** Reads varints, seven bits a byte, and strings with a length prefix (LevelDB's util/coding.cc). */
export class VarintReader {
  readonly #bytes: Uint8Array;
  #at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** @throws RangeError if the varint is truncated */
  integer(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new RangeError("input ends early");
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  take(bytes: number): Uint8Array {
    this.skip(bytes);
    return this.#bytes.subarray(this.#at - bytes, this.#at);
  }

  skip(length: number): void {
    this.#at += length;
  }

  /** One character per byte. */
  text(length = this.integer()): string {
    const { buffer, byteOffset } = this.#bytes;
    this.#at += length;
    return Buffer.from(buffer, byteOffset + this.#at - length, length).toString("latin1");
  }

  skipString(): void {
    this.skip(this.integer());
  }
}

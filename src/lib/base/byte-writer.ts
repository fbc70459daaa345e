// Growing buffer for binary formats. Integers are big-endian, and written byte by byte: a DataView would move
// even the smallest buffer out of its object, which costs ten times as much as filling it.
import { MAX_HEAP_BYTES, setUint32At, setUint64At } from "./bytes.ts";

const utf8 = new TextEncoder();
/** Up to this length a loop is faster than the encoder, which needs a view of the buffer. */
const MAX_SHORT_TEXT = 40;
/** Capacity that a reused writer keeps. */
const MAX_KEPT_BYTES = 64 * 1024;

export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(capacity = 256) {
    this.#bytes = new Uint8Array(capacity);
  }

  get length(): number {
    return this.#length;
  }

  u8(value: number): this {
    const at = this.#reserve(1);
    this.#bytes[at] = value;
    return this;
  }

  u16(value: number): this {
    const at = this.#reserve(2);
    this.#bytes[at] = value >>> 8;
    this.#bytes[at + 1] = value;
    return this;
  }

  u32(value: number): this {
    this.setU32(this.#reserve(4), value);
    return this;
  }

  /** A safe integer as 8 bytes. */
  u64(value: number): this {
    const at = this.#reserve(8);
    setUint64At(this.#bytes, at, value);
    return this;
  }

  raw(bytes: Uint8Array): this {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
    return this;
  }

  /** UTF-8, without its length. */
  text(text: string): this {
    const at = this.#reserve(text.length * 3);
    const isWritten = text.length <= MAX_SHORT_TEXT && this.#putAscii(at, text);
    const written = isWritten ? text.length : utf8.encodeInto(text, this.#bytes.subarray(at)).written;
    this.#length = at + written;
    return this;
  }

  /** Length in 2 bytes, then UTF-8. */
  text16(text: string): this {
    const at = this.#reserve(2);
    const { length } = this.text(text);
    const written = length - at - 2;
    this.#bytes[at] = written >>> 8;
    this.#bytes[at + 1] = written;
    return this;
  }

  /** Length in 4 bytes, then UTF-8. */
  text32(text: string): this {
    const at = this.#reserve(4);
    const { length } = this.text(text);
    this.setU32(at, length - at - 4);
    return this;
  }

  /** @returns false for non-ASCII input */
  #putAscii(at: number, text: string): boolean {
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code > 0x7f) return false;
      this.#bytes[at + index] = code;
    }
    return true;
  }

  /** Overwrites bytes written at `at`: a length that was not known yet. */
  setU32(at: number, value: number): void {
    setUint32At(this.#bytes, at, value);
  }

  /** Drops everything written from `length` on. */
  cutTo(length: number): void {
    this.#length = length;
  }

  /** The written bytes; may share memory with this writer, which must not be used afterwards. */
  finish(): Uint8Array {
    const bytes = this.#bytes;
    if (this.#length === bytes.length) return bytes;
    return bytes.length > MAX_HEAP_BYTES ? bytes.subarray(0, this.#length) : bytes.slice(0, this.#length);
  }

  /** Returns an exact-size copy of the written bytes, then empties and zeroes the writer. */
  take(): Uint8Array {
    const bytes = this.#bytes;
    const taken = bytes.slice(0, this.#length);
    bytes.fill(0, 0, this.#length);
    if (bytes.length > MAX_KEPT_BYTES) this.#bytes = new Uint8Array(MAX_KEPT_BYTES);
    this.#length = 0;
    return taken;
  }

  #reserve(count: number): number {
    const at = this.#length;
    this.#length = at + count;
    if (this.#length > this.#bytes.length) {
      // The bytes that follow a large value must not cause another copy.
      const larger = new Uint8Array(this.#bytes.length + this.#length);
      larger.set(this.#bytes.subarray(0, at));
      // The written bytes may be secret.
      this.#bytes.fill(0, 0, at);
      this.#bytes = larger;
    }
    return at;
  }
}

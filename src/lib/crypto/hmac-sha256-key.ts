// HMAC-SHA256 (RFC 2104) for many short messages under one key. Precomputed key blocks and one-shot hashes
// take half the time of createHmac. The inner digest is a string: a Buffer would cost more than the hash.
import { createHash, hash } from "node:crypto";
import { DIGEST_BYTES } from "./sha256.ts";

const BLOCK_BYTES = 64;
/** Messages up to this size are hashed without allocating. */
const SHORT_BYTES = 4096;
const MAX_VIEWED_BYTES = 256;
const encoder = new TextEncoder();

export class HmacSha256Key {
  readonly #inner: Uint8Array;
  readonly #outer: Buffer;
  /** The part of `#inner` after the key. */
  readonly #message: Uint8Array;
  /** The starts of `#inner` by their length, since a new view costs a fifth of a hash. */
  readonly #views: Uint8Array[] = [];

  /** @param key at most one block of 64 bytes; copied */
  constructor(key: Uint8Array) {
    if (key.length > BLOCK_BYTES) throw new RangeError("a key of HMAC-SHA256 has at most 64 bytes here");
    this.#inner = paddedKey(key, 0x36, SHORT_BYTES);
    this.#message = this.#inner.subarray(BLOCK_BYTES);
    this.#outer = Buffer.from(paddedKey(key, 0x5c, DIGEST_BYTES).buffer);
  }

  /** The authentication code as lower-case hex. */
  hex(message: Uint8Array | string): string {
    const length = typeof message === "string" ? message.length * 3 : message.length;
    if (length > SHORT_BYTES) return this.#close(this.#longInner(message));
    const end = BLOCK_BYTES + this.#place(message);
    const digest = hash("sha256", this.#innerUpTo(end), "latin1");
    this.#inner.fill(0, BLOCK_BYTES, end);
    return this.#close(digest);
  }

  #place(message: Uint8Array | string): number {
    if (typeof message === "string") return encoder.encodeInto(message, this.#message).written;
    this.#message.set(message);
    return message.length;
  }

  #innerUpTo(end: number): Uint8Array {
    if (end > MAX_VIEWED_BYTES) return this.#inner.subarray(0, end);
    this.#views[end] ??= this.#inner.subarray(0, end);
    return this.#views[end];
  }

  #longInner(message: Uint8Array | string): string {
    return createHash("sha256").update(this.#inner.subarray(0, BLOCK_BYTES)).update(message).digest("binary");
  }

  #close(innerDigest: string): string {
    this.#outer.write(innerDigest, BLOCK_BYTES, "latin1");
    return hash("sha256", this.#outer, "hex");
  }
}

function paddedKey(key: Uint8Array, pad: number, room: number): Uint8Array {
  const block = new Uint8Array(BLOCK_BYTES + room).fill(pad, 0, BLOCK_BYTES);
  key.forEach((byte, at) => {
    block[at] = byte ^ pad;
  });
  return block;
}

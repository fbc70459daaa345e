// Splits a connection's bytes into length-prefixed messages.
import { KmipRejection } from "./rejection.ts";
import { encodedLength, HEADER_BYTES } from "./ttlv.ts";

export class MessageReader {
  readonly #maxBytes: number;
  #chunks: Uint8Array[] = [];
  #length = 0;
  /** Bytes needed before the next parse, so that small chunks are not joined repeatedly. */
  #needed = HEADER_BYTES;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Whether a partial message is buffered. */
  get isWaiting(): boolean {
    return this.#length > 0;
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /** `undefined`: the next message is not whole yet. @throws KmipRejection when it is too long */
  next(): Uint8Array | undefined {
    if (this.#length < this.#needed) return undefined;
    const held: Uint8Array = Buffer.concat(this.#chunks);
    const length = encodedLength(held);
    if (length > this.#maxBytes)
      throw new KmipRejection("invalidMessage", `a message can have at most ${this.#maxBytes} bytes`);
    const isWhole = held.length >= length;
    const rest = isWhole ? held.subarray(length) : held;
    this.#chunks = rest.length > 0 ? [rest] : [];
    this.#length = rest.length;
    this.#needed = isWhole ? HEADER_BYTES : length;
    return isWhole ? held.subarray(0, length) : undefined;
  }
}

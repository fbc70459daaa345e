// Collects a large text as bytes outside the JavaScript heap, and joins it without holding it twice.
import type { Pause } from "../time-slices.ts";

const CHUNK_LENGTH = 64 * 1024;
/** New resizable memory is slow, so this much is left to the garbage collector. */
const MAX_COLLECTED_BYTES = 1024 * 1024;

export class ByteChunks {
  #chunks: Uint8Array[] = [];
  /** Resizable, since shrinking returns their memory immediately, without a garbage collection. */
  readonly #owned = new Map<Uint8Array, ArrayBuffer>();
  #text = "";
  #bytes = 0;

  /** Approximate until it is joined. */
  get length(): number {
    return this.#bytes + this.#text.length;
  }

  /** Bytes are not copied until `join`. */
  add(piece: string | Uint8Array): void {
    if (typeof piece === "string") {
      this.#text += piece;
      if (this.#text.length >= CHUNK_LENGTH) this.#flush();
      return;
    }
    this.#flush();
    this.#chunks.push(piece);
    this.#bytes += piece.length;
  }

  /** Consumes the chunks. The pages of the result take memory only as they are written. */
  async join(pause: Pause, head = "", tail = ""): Promise<Uint8Array> {
    this.add(tail);
    this.#flush();
    const whole = Buffer.allocUnsafeSlow(Buffer.byteLength(head) + this.#bytes);
    let at = whole.write(head);
    for (const chunk of this.#consume()) {
      whole.set(chunk, at);
      at += chunk.length;
      await pause();
    }
    return whole;
  }

  /** Consumes the chunks. */
  text(): string {
    this.#flush();
    let text = "";
    for (const { buffer, byteOffset, length } of this.#consume())
      text += Buffer.from(buffer, byteOffset, length).toString();
    return text;
  }

  *#consume(): Iterable<Uint8Array> {
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#bytes = 0;
    for (const chunk of chunks) {
      yield chunk;
      this.#owned.get(chunk)?.resize(0);
    }
    this.#owned.clear();
  }

  #flush(): void {
    if (this.#text === "") return;
    const chunk = this.#allocate(Buffer.byteLength(this.#text));
    this.#bytes += chunk.write(this.#text);
    this.#chunks.push(chunk);
    this.#text = "";
  }

  #allocate(length: number): Buffer {
    if (length < CHUNK_LENGTH || this.#bytes + length <= MAX_COLLECTED_BYTES)
      return Buffer.allocUnsafe(length);
    const memory = new ArrayBuffer(length, { maxByteLength: length });
    const chunk = Buffer.from(memory, 0, length);
    this.#owned.set(chunk, memory);
    return chunk;
  }
}

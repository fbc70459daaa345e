import { MAX_HEAP_BYTES } from "./bytes.ts";

const REDACTED = "[redacted]";
const encoder = new TextEncoder();

/** Holds secret bytes; every way of printing it says `[redacted]`. `wipe` when done. */
export class Secret {
  readonly #bytes: Uint8Array;

  /** Takes ownership: the caller must not keep `bytes`, which may be wiped immediately. */
  constructor(bytes: Uint8Array) {
    this.#bytes = isOnHeap(bytes) ? moved(bytes) : plain(bytes);
  }

  static ofText(text: string): Secret {
    return new Secret(encoder.encode(text));
  }

  /** The bytes themselves, not a copy: do not keep them beyond the call that needs them. */
  reveal(): Uint8Array {
    return this.#bytes;
  }

  get length(): number {
    return this.#bytes.length;
  }

  wipe(): void {
    this.#bytes.fill(0);
  }

  toString(): string {
    return REDACTED;
  }

  toJSON(): string {
    return REDACTED;
  }

  // The symbol that Node's util.inspect (console.log, assertion messages) looks up.
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return REDACTED;
  }
}

/** Subclasses (Node's Buffer) come from native code or from a pool outside the heap. */
function isOnHeap(bytes: Uint8Array): boolean {
  return bytes.length <= MAX_HEAP_BYTES && bytes.constructor === Uint8Array;
}

/** The same memory as a plain array, whose `slice` copies, unlike a Buffer's. */
function plain(bytes: Uint8Array): Uint8Array {
  if (bytes.constructor === Uint8Array) return bytes;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Moves the bytes to a dedicated buffer. */
function moved(bytes: Uint8Array): Uint8Array {
  const own = new Uint8Array(new ArrayBuffer(bytes.length));
  own.set(bytes);
  bytes.fill(0);
  return own;
}

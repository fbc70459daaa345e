// Streams a request's body to the leader. The leader asks for the bytes as its handler reads them, so nothing
// is read before the request is authorized, and neither node holds more than a window of it.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { PART_BYTES } from "./parts.ts";

export interface UploadPart {
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

const WINDOW_BYTES = 16 * PART_BYTES;

export class UploadSender {
  readonly #body: AsyncIterable<Uint8Array>;
  readonly #send: (part: UploadPart) => void;
  readonly #fail: (error: unknown) => void;
  #wantedBytes = 0;
  #hasBegun = false;
  #isClosed = false;
  #wake: (() => void) | undefined;

  /** @param fail called if the body cannot be read */
  constructor(
    body: AsyncIterable<Uint8Array>,
    send: (part: UploadPart) => void,
    fail: (error: unknown) => void,
  ) {
    this.#body = body;
    this.#send = send;
    this.#fail = fail;
  }

  /** From then on, the request cannot be sent again. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  want(bytes: number): void {
    this.#wantedBytes += bytes;
    this.#wake?.();
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#sendAll().catch((error: unknown) => this.#isClosed || this.#fail(error));
  }

  close(): void {
    this.#isClosed = true;
    this.#wake?.();
  }

  async #sendAll(): Promise<void> {
    for await (const chunk of this.#body) {
      for (let at = 0; at < chunk.length; at += PART_BYTES) {
        while (this.#wantedBytes <= 0 && !this.#isClosed)
          await new Promise<void>((resolve) => (this.#wake = resolve));
        if (this.#isClosed) return;
        const bytes = chunk.subarray(at, at + PART_BYTES);
        this.#wantedBytes -= bytes.length;
        this.#send({ bytes, isLast: false });
      }
    }
    if (!this.#isClosed) this.#send({ bytes: EMPTY_BYTES, isLast: true });
  }
}

export class UploadReceiver implements AsyncIterable<Uint8Array> {
  readonly #want: (bytes: number) => void;
  readonly #parts: UploadPart[] = [];
  #isClosed = false;
  #wake: (() => void) | undefined;

  constructor(want: (bytes: number) => void) {
    this.#want = want;
  }

  add(part: UploadPart): void {
    this.#parts.push(part);
    this.#wake?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#wake?.();
  }

  /** @throws VaultError if the caller cancels or disconnects */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    for (let wantedBytes = WINDOW_BYTES; ;) {
      if (!this.#isClosed) this.#want(wantedBytes);
      while (this.#parts.length === 0 && !this.#isClosed)
        await new Promise<void>((resolve) => (this.#wake = resolve));
      const part = this.#parts.shift();
      if (this.#isClosed || !part) throwInvalid("the request body ended early");
      if (part.isLast) return;
      yield part.bytes;
      wantedBytes = part.bytes.length;
    }
  }
}

// Reads a request body within a limit. An oversized body is rejected by its declared length, or as soon as it
// exceeds the limit, and is discarded.
import type { IncomingMessage } from "node:http";
import type { Http2ServerRequest } from "node:http2";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { FramingError } from "./framing.ts";
import type { HttpSocket } from "./node-internals.ts";

/**
 * The declared size of a chunked body's first chunk, so that an oversized one is rejected without waiting for
 * the timeout. Node does not expose it, but the parser's packet shows it during the `request` event.
 * @returns undefined if it comes in a later packet; the limit and timeouts then apply
 */
function firstChunkSize(incoming: IncomingMessage): number | undefined {
  const packet = (incoming.socket as HttpSocket).parser?.getCurrentBuffer?.()?.toString("latin1") ?? "";
  const head = packet.lastIndexOf(`${incoming.method} ${incoming.url} HTTP/1.`);
  const headEnd = head < 0 ? -1 : packet.indexOf("\r\n\r\n", head);
  if (headEnd < 0) return undefined;
  const size = /^[0-9A-Fa-f]{1,16}(?=[;\r])/.exec(packet.slice(headEnd + 4, headEnd + 24))?.[0];
  return size === undefined ? undefined : Number.parseInt(size, 16);
}

const NOTHING = new Uint8Array(0);
const MIN_BUFFER_BYTES = 16_384;

/**
 * Joins the chunks of a body. A single chunk, as most bodies have, is kept as it is. More are copied into one
 * buffer, because millions of tiny chunks would need a hundred times the memory of their bytes.
 */
class GatheredBytes {
  #buffer: Uint8Array;
  #length = 0;

  /** @param expected the byte count; 0 if unknown */
  constructor(expected: number) {
    // Like the chunks, a Buffer: it searches many times faster than a Uint8Array.
    this.#buffer = expected > 0 ? Buffer.allocUnsafeSlow(expected) : NOTHING;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  add(chunk: Uint8Array): void {
    const before = this.#length;
    this.#length = before + chunk.length;
    if (before === 0 && this.#buffer.length === 0) {
      this.#buffer = chunk;
      return;
    }
    if (this.#length > this.#buffer.length) {
      const larger = Buffer.alloc(Math.max(this.#length, this.#buffer.length * 2, MIN_BUFFER_BYTES));
      larger.set(this.#buffer.subarray(0, before));
      this.#buffer = larger;
    }
    this.#buffer.set(chunk, before);
  }

  forget(): void {
    this.#buffer = NOTHING;
    this.#length = 0;
  }
}

/** What a connection buffers anyway. More is read only once the caller of `readBody` agrees. */
export const SMALL_BODY_BYTES = 65_536;

export interface BodyLimit {
  readonly bytes: number;
  /** Appended to the limit in the error message. */
  readonly reason?: string;
}

export interface BodyReading<T> {
  readonly limit: BodyLimit;
  readonly parse: (body: Uint8Array) => MaybePromise<T>;
  /** Called when a body of unknown length outgrows SMALL_BODY_BYTES. Reading pauses for the new limit. */
  readonly grown?: () => MaybePromise<BodyLimit>;
}

/** @throws VaultError too_large, invalid_request (the client aborted), and those of `grown` and `parse` */
export function readBody<T>(incoming: IncomingMessage, reading: BodyReading<T>): MaybePromise<T> {
  const whole = wholeBody(incoming);
  if (!whole) return gatherBody(incoming, reading);
  if (whole.length > reading.limit.bytes) throw bodyTooLarge(reading.limit);
  return reading.parse(whole);
}

/** A short body usually arrives together with the headers, and need not be waited for. */
function wholeBody(incoming: IncomingMessage): Uint8Array | undefined {
  const isThere = incoming.httpVersionMajor === 1 && incoming.complete && incoming.readableLength > 0;
  // Without the length, `read` would return the first chunk alone.
  return isThere ? (incoming.read(incoming.readableLength) ?? undefined) : undefined;
}

function gatherBody<T>(incoming: IncomingMessage, { limit, parse, grown }: BodyReading<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    let most = limit;
    const declared = declaredLength(incoming) ?? 0;
    const body = new GatheredBytes(declared > SMALL_BODY_BYTES && declared <= most.bytes ? declared : 0);
    let isRejected = false;
    const fail = (error: unknown): void => {
      isRejected = true;
      body.forget();
      // A client that still sends would not read the response.
      incoming.resume();
      reject(error);
    };
    let isAgreed = declared > 0 || !grown;
    const checkFirst = async (): Promise<void> => {
      isAgreed = true;
      incoming.pause();
      most = (await grown?.()) ?? most;
      incoming.resume();
    };
    incoming.on("data", (chunk: Uint8Array) => {
      if (isRejected) return;
      if (body.length + chunk.length > most.bytes) return fail(bodyTooLarge(most));
      body.add(chunk);
      if (!isAgreed && body.length > SMALL_BODY_BYTES) checkFirst().catch(fail);
    });
    let isWhole = false;
    incoming.on("end", () => {
      isWhole = true;
      try {
        resolve(parse(body.bytes));
      } catch (error) {
        reject(error);
      }
    });
    const brokenOff = (): void => {
      if (!isWhole) reject(new VaultError("invalid_request", "the request body ended early"));
    };
    incoming.on("error", brokenOff);
    incoming.on("close", brokenOff);
  });
}

/** Rejects a body by its declared length, before it is read. @throws VaultError too_large, FramingError */
export function checkDeclaredLength(incoming: IncomingMessage, limit: BodyLimit): void {
  const isChunked = incoming.headers["transfer-encoding"] !== undefined;
  const declared = isChunked ? firstChunkSize(incoming) : declaredLength(incoming);
  if (declared === undefined || declared <= limit.bytes) return;
  throw Number.isSafeInteger(declared)
    ? bodyTooLarge(limit)
    : new FramingError("malformed request: chunk size");
}

/** `undefined` if the length is unknown. */
export function declaredLength({ headers }: IncomingMessage): number | undefined {
  const declared = headers["content-length"];
  return declared === undefined || headers["transfer-encoding"] !== undefined ? undefined : Number(declared);
}

export function hasBody(incoming: IncomingMessage): boolean {
  const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
  if (stream) return !stream.endAfterHeaders;
  const { headers } = incoming;
  if (headers["transfer-encoding"] !== undefined) return true;
  const declared = headers["content-length"];
  return declared !== undefined && declared !== "0";
}

export function bodyTooLarge({ bytes, reason }: BodyLimit): VaultError {
  const most = `request body too large: at most ${bytes} bytes`;
  return new VaultError("too_large", reason === undefined ? most : `${most}, ${reason}`);
}

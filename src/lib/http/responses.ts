// Responses that leave in fewer packets and system calls than Node's own, and report their progress.
import { ServerResponse } from "node:http";
import { type Http2ServerRequest, Http2ServerResponse, type ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import { baseResponse, type ResponseInternals } from "./node-internals.ts";
import { TurnQueue } from "./turn-queue.ts";

/** For longer responses the copy takes more time than it saves. */
const MAX_JOINED_BYTES = 16_384;

/** Longer bodies are written in parts: TLS would copy the whole, and hide the client's progress. */
const PART_BYTES = 128 * 1024;

/** Observes a body that is complete in memory. Streams apply backpressure instead. */
export interface Delivery {
  begin(bytes: number): void;
  /** The client has taken a part. */
  progress(): void;
}

export type WatchedResponse = ServerResponse & { delivery: Delivery | undefined };

interface PartWriter {
  readonly delivery: Delivery | undefined;
  write(part: Uint8Array, done: (error?: Error | null) => void): unknown;
  end(): unknown;
}

/** @returns whether it has taken over writing the body and ending the response */
function deliver(response: PartWriter, body: unknown): boolean {
  if (!(body instanceof Uint8Array)) return false;
  response.delivery?.begin(body.length);
  if (body.length <= PART_BYTES) return false;
  const writeFrom = (at: number): void => {
    response.write(body.subarray(at, at + PART_BYTES), (error) => {
      if (error) return;
      response.delivery?.progress();
      if (at + PART_BYTES < body.length) writeFrom(at + PART_BYTES);
      else response.end();
    });
  };
  writeFrom(0);
  return true;
}

/** Responses of one event loop turn are written together (turn-queue.ts). */
const leaving = new TurnQueue<() => void>({ schedule: process.nextTick, take: (leave) => leave() });

/**
 * An HTTP/1 response in one write. Node joins headers with text but not with bytes, and bodies are bytes
 * because secrets must not become strings. A second buffer makes a small response's system call a sixth
 * slower.
 */
export class JoinedResponse extends ServerResponse {
  delivery: Delivery | undefined;
  #isEnding = false;
  #begin: (() => void) | undefined;

  /**
   * Calls `begin` once the connection's earlier responses are written, usually immediately. A client may
   * pipeline a read after a write, and must see what it wrote (RFC 9112 §9.3.2).
   */
  whenFirst(begin: () => void): void {
    if (this.socket === null) this.#begin = begin;
    else begin();
  }

  override assignSocket(socket: Socket): void {
    super.assignSocket(socket);
    this.#begin?.();
    this.#begin = undefined;
  }

  override end(...given: unknown[]): this {
    if (deliver(this, given[0])) return this;
    // The parser may close the connection before this turn is over.
    if (!this.shouldKeepAlive) return super.end(...(given as []));
    leaving.add(() => {
      this.#isEnding = true;
      super.end(...(given as []));
    });
    return this;
  }

  _send(...[data, encoding, callback, byteLength]: Parameters<ResponseInternals["_send"]>): boolean {
    const internals = this as unknown as ResponseInternals;
    const { _header: header } = internals;
    const isJoined =
      data instanceof Uint8Array &&
      data.length <= MAX_JOINED_BYTES &&
      header !== null &&
      !internals._headerSent;
    if (!isJoined) return baseResponse._send.call(this, data, encoding, callback, byteLength);
    const whole = Buffer.allocUnsafe(header.length + data.length);
    whole.write(header, "latin1");
    whole.set(data, header.length);
    internals._headerSent = true;
    // The rest of a longer response must not overtake its beginning.
    if (!this.#isEnding) return internals._writeRaw(whole, null, callback, whole.length);
    leaving.add(() => internals._writeRaw(whole, null, callback, whole.length));
    return true;
  }
}

/**
 * An HTTP/2 response without trailers. By default Node asks for them after the last bytes, and then needs
 * another packet to end the stream, which takes a sixth of a read's time.
 */
export class Http2Response<
  Request extends Http2ServerRequest = Http2ServerRequest,
> extends Http2ServerResponse<Request> {
  delivery: Delivery | undefined;

  constructor(stream: ServerHttp2Stream) {
    super(stream);
    const respond = stream.respond.bind(stream);
    stream.respond = (headers, options) => respond(headers, { ...options, waitForTrailers: false });
  }

  override end(...given: unknown[]): this {
    return deliver(this, given[0]) ? this : super.end(...(given as []));
  }
}

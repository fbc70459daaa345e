// Responses that leave in fewer packets and system calls than node's own.
import { ServerResponse } from "node:http";
import { type Http2ServerRequest, Http2ServerResponse, type ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import { baseResponse, type ResponseInternals } from "./node-internals.ts";
import { TurnQueue } from "./turn-queue.ts";

/** For longer answers the copy takes more time than it saves. */
const MAX_JOINED_BYTES = 16_384;

/** Answers of one turn of the event loop are written together (turn-queue.ts). */
const leaving = new TurnQueue<() => void>({ schedule: process.nextTick, take: (leave) => leave() });

/**
 * An HTTP/1 response in one write. Node joins headers with text but not with bytes, and bodies are bytes
 * because secrets must not become strings. A second buffer makes a small answer's system call a sixth slower.
 */
export class JoinedResponse extends ServerResponse {
  #isEnding = false;
  #begin: (() => void) | undefined;

  /**
   * Calls `begin` once all earlier answers of the connection are written. Usually that is at once. With
   * pipelining a client may send a read right after a write, and must get what was written (RFC 9112 §9.3.2).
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
    // The parser may end the connection before this turn is over.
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
    // The rest of a longer answer must not overtake its beginning.
    if (!this.#isEnding) return internals._writeRaw(whole, null, callback, whole.length);
    leaving.add(() => internals._writeRaw(whole, null, callback, whole.length));
    return true;
  }
}

/**
 * An HTTP/2 response without trailers. By default node asks for them after the last bytes, and then needs
 * another packet to end the stream, which takes a sixth of a read's time.
 */
export class Http2Response<
  Request extends Http2ServerRequest = Http2ServerRequest,
> extends Http2ServerResponse<Request> {
  constructor(stream: ServerHttp2Stream) {
    super(stream);
    const respond = stream.respond.bind(stream);
    stream.respond = (headers, options) => respond(headers, { ...options, waitForTrailers: false });
  }
}

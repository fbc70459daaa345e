// A gRPC client on one connection that was dialed elsewhere. grpc-js cannot be given a connection, does not
// bound how long it dials (a host that comes back would be noticed only after the kernel's growing retry
// intervals), and does not tell a refused connection from a broken one.
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from "node:http2";
import type { Duplex } from "node:stream";
import { deflateSync } from "node:zlib";
import { FrameError, framed, MessageSplitter } from "./message-splitter.ts";
import { WINDOW_BYTES, widen } from "./receive-window.ts";

/** A call's gRPC status; 14 (unavailable) also when the connection broke. */
export interface GrpcStatus {
  readonly code: number;
  readonly message: string;
}

export interface UnaryResult extends GrpcStatus {
  /** Absent unless the call has succeeded. */
  readonly response?: Uint8Array | undefined;
}

export const GRPC_OK = 0;
const GRPC_UNAVAILABLE = 14;
/** Another process is connected in the caller's place. */
export const GRPC_ALREADY_EXISTS = 6;
/** The other side has no such service for this caller. */
export const GRPC_UNIMPLEMENTED = 12;

export interface CallHandlers {
  onMessage(message: Uint8Array): void;
  /** Called once, at the end of the call, for any reason. */
  onEnd(status: GrpcStatus): void;
  /** The bytes that had queued up were sent. */
  onDrain?(): void;
}

interface CallOptions {
  readonly metadata?: Readonly<Record<string, string>>;
  /** Default: the session's limit. */
  readonly maxMessageBytes?: number;
}

export interface GrpcCall {
  /** Bytes handed over and not sent yet. */
  readonly bufferedBytes: number;
  /** Copies the bytes. @param isFar whether compression is worth the CPU time */
  send(message: Uint8Array, isFar?: boolean): void;
  /** No more messages follow. */
  end(): void;
  /** Pauses or resumes reading: back-pressure to the other side. */
  pause(): void;
  resume(): void;
  cancel(): void;
}

export interface GrpcSessionOptions {
  readonly socket: Duplex;
  readonly maxMessageBytes: number;
  /** Called once: nothing can be sent or received anymore. */
  readonly onClose: () => void;
}

export class GrpcSession {
  readonly #session: ClientHttp2Session;
  readonly #socket: Duplex;
  readonly #maxMessageBytes: number;

  constructor({ socket, maxMessageBytes, onClose }: GrpcSessionOptions) {
    this.#socket = socket;
    this.#maxMessageBytes = maxMessageBytes;
    this.#session = connect("https://peer", {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: WINDOW_BYTES },
    });
    widen(this.#session);
    // The close event follows, and is handled instead.
    this.#session.on("error", () => {});
    this.#session.once("goaway", () => this.destroy());
    this.#session.once("close", onClose);
  }

  get isOpen(): boolean {
    return !this.#session.closed && !this.#session.destroyed;
  }

  /** @param path `/package.Service/Method` */
  call(path: string, handlers: CallHandlers, { metadata, maxMessageBytes }: CallOptions = {}): GrpcCall {
    if (!this.isOpen) {
      queueMicrotask(() => handlers.onEnd({ code: GRPC_UNAVAILABLE, message: "the connection is closed" }));
      return CLOSED_CALL;
    }
    const stream = this.#session.request({
      ...metadata,
      [constants.HTTP2_HEADER_METHOD]: "POST",
      [constants.HTTP2_HEADER_PATH]: path,
      [constants.HTTP2_HEADER_CONTENT_TYPE]: "application/grpc",
      [constants.HTTP2_HEADER_TE]: "trailers",
      // Of those messages that are compressed.
      "grpc-encoding": "deflate",
    });
    receive(stream, new MessageSplitter(maxMessageBytes ?? this.#maxMessageBytes), handlers);
    return new SessionCall(stream);
  }

  /** One request and one response. The call ends as unavailable when `late` resolves. Never rejects. */
  unary(path: string, request: Uint8Array, late: Promise<void>, options?: CallOptions): Promise<UnaryResult> {
    return new Promise((resolve) => {
      let response: Uint8Array | undefined;
      const onEnd = (status: GrpcStatus): void =>
        resolve(status.code === GRPC_OK ? { ...status, response } : status);
      const onMessage = (message: Uint8Array): void => {
        response = new Uint8Array(message);
      };
      const call = this.call(path, { onMessage, onEnd }, options);
      call.send(request);
      call.end();
      void late.then(() => {
        resolve({ code: GRPC_UNAVAILABLE, message: "the call timed out" });
        call.cancel();
      });
    });
  }

  /** Sends a ping. `undefined`: no response will come. */
  ping(done: (roundTripMs: number | undefined) => void): void {
    if (!this.isOpen) return;
    // False: too many pings are already outstanding.
    this.#session.ping((error, roundTripMs) => done(error ? undefined : roundTripMs));
  }

  /**
   * The session alone would wait for its last write, which never ends where the other side is gone: no close
   * event would follow, and the peer would never be dialed again.
   */
  destroy(): void {
    this.#session.destroy();
    this.#socket.destroy();
  }
}

/** Leaves heartbeats and votes uncompressed. */
const MIN_COMPRESSED_BYTES = 512;
/** Records are encrypted, so only keys and framing compress, and the fastest level is enough for those. */
const FAST = { level: 1 };

class SessionCall implements GrpcCall {
  readonly #stream: ClientHttp2Stream;
  /** Messages to a distant member. Compressing them must not delay those to nearby members. */
  #waiting: Uint8Array[] = [];

  constructor(stream: ClientHttp2Stream) {
    this.#stream = stream;
  }

  get bufferedBytes(): number {
    return this.#waiting.reduce((sum, { length }) => sum + length, this.#stream.writableLength);
  }

  send(message: Uint8Array, isFar = false): void {
    if (!isFar && this.#waiting.length === 0) this.#write(framed(message));
    // The sender uses the memory of the message again once this returns.
    else if (this.#waiting.push(new Uint8Array(message)) === 1) setImmediate(() => this.#sendWaiting());
  }

  end(): void {
    this.#sendWaiting();
    this.#stream.end();
  }

  #sendWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const message of waiting) {
      const packed = message.length >= MIN_COMPRESSED_BYTES ? deflateSync(message, FAST) : message;
      this.#write(packed.length < message.length ? framed(packed, true) : framed(message));
    }
  }

  #write(frame: Uint8Array): void {
    if (this.#stream.writable) this.#stream.write(frame);
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  cancel(): void {
    this.#stream.close(constants.NGHTTP2_CANCEL);
  }
}

const CLOSED_CALL: GrpcCall = {
  bufferedBytes: 0,
  send() {},
  end() {},
  pause() {},
  resume() {},
  cancel() {},
};

function receive(stream: ClientHttp2Stream, splitter: MessageSplitter, handlers: CallHandlers): void {
  let status: GrpcStatus | undefined;
  const note = (headers: IncomingHttpHeaders): void => {
    status ??= statusOf(headers);
  };
  stream.on("response", (headers) => {
    // An end without messages comes in one block of headers (gRPC over HTTP/2, "trailers-only").
    note(headers);
    if (headers[":status"] === 200) return;
    status ??= { code: GRPC_UNAVAILABLE, message: "the response is not a gRPC response" };
    stream.close();
  });
  stream.on("trailers", note);
  stream.on("data", (chunk: Uint8Array) => {
    try {
      for (const message of splitter.push(chunk)) handlers.onMessage(message);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      status = { code: GRPC_UNAVAILABLE, message: error.message };
      stream.close(constants.NGHTTP2_CANCEL);
    }
  });
  stream.on("drain", () => handlers.onDrain?.());
  // The peer has closed its half of the stream; the other half would otherwise stay open.
  stream.once("end", () => stream.close());
  let reason = "the connection broke";
  stream.on("error", (error) => {
    reason = error.message;
  });
  stream.once("close", () => handlers.onEnd(status ?? { code: GRPC_UNAVAILABLE, message: reason }));
}

function statusOf(headers: IncomingHttpHeaders): GrpcStatus | undefined {
  const code = Number(headers["grpc-status"] ?? Number.NaN);
  if (!Number.isInteger(code)) return undefined;
  return { code, message: decoded(String(headers["grpc-message"] ?? "")) };
}

/** Percent-encoded by the other side, if it keeps to the rules. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text).slice(0, 1024);
  } catch {
    return text.slice(0, 1024);
  }
}

// The client of `node:http2` and the server of `@grpc/grpc-js`, which exchange frames as objects.
import { EventEmitter } from "node:events";
import { constants, Http2ServerResponse } from "node:http2";
import { Duplex } from "node:stream";
import { inflateSync } from "node:zlib";
import { Metadata, type MethodDefinition, type StatusObject, status } from "@grpc/grpc-js";
import { framed } from "#raft/grpc/wire/message-splitter.ts";
import type { Socket } from "./socket.ts";

type Frame = { readonly id: number } & (
  | { readonly kind: "open"; readonly headers: Readonly<Record<string, string>> }
  | { readonly kind: "message"; readonly bytes: Buffer }
  | { readonly kind: "status"; readonly code: number; readonly details: string }
  | { readonly kind: "end" | "cancel" | "ping" | "pong" }
);

function send(socket: Socket, frame: Frame): void {
  socket.signal("frame", frame);
}

class ClientSession extends EventEmitter {
  readonly connecting = false;
  readonly closed = false;
  destroyed = false;
  readonly #socket: Socket;
  readonly #streams = new Map<number, Duplex>();
  readonly #pings = new Map<number, (error: Error | null) => void>();
  #ids = 0;

  constructor(socket: Socket) {
    super();
    this.#socket = socket;
    socket.on("frame", (frame) => this.#receive(frame)).once("close", () => this.destroy());
  }

  setLocalWindowSize(): void {}

  request(headers: Readonly<Record<string, string>>): Duplex {
    const [id, socket] = [++this.#ids, this.#socket];
    send(socket, { id, kind: "open", headers });
    const stream = new Duplex({
      read: () => {},
      write: (frame: Buffer, _, done) => {
        const bytes = frame[0] ? inflateSync(frame.subarray(5)) : Buffer.from(frame.subarray(5));
        done(void send(socket, { id, kind: "message", bytes }));
      },
      final: (done) => done(void send(socket, { id, kind: "end" })),
      destroy: (error, done) => {
        if (this.#streams.delete(id)) send(socket, { id, kind: "cancel" });
        done(error);
      },
    });
    this.#streams.set(id, stream);
    return Object.assign(stream, { close: () => stream.destroy() });
  }

  ping(done: (error: Error | null, roundTripMs: number) => void): void {
    const { world } = this.#socket.thread;
    const [id, sentAtMs] = [++this.#ids, world.nowMs];
    this.#pings.set(id, (error) => done(error, world.nowMs - sentAtMs));
    send(this.#socket, { id, kind: "ping" });
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#socket.destroy();
    for (const stream of [...this.#streams.values()]) stream.destroy();
    this.#socket.thread.after(0, () => {
      for (const done of this.#pings.values()) done(new Error("HTTP2 ping cancelled"));
      this.emit("close");
    });
  }

  #receive(frame: Frame): void {
    const stream = this.#streams.get(frame.id);
    if (frame.kind === "message") stream?.push(framed(frame.bytes));
    else if (frame.kind === "status") {
      stream?.emit("trailers", { "grpc-status": frame.code, "grpc-message": encodeURI(frame.details) });
      stream?.push(null);
    } else if (frame.kind === "pong") {
      const done = this.#pings.get(frame.id);
      this.#pings.delete(frame.id);
      done?.(null);
    }
  }
}

export const HTTP2_MODULE = {
  constants,
  Http2ServerResponse,
  connect: (_: string, options: { createConnection(): Socket }) =>
    new ClientSession(options.createConnection()),
};

/** As in grpc-js, an "error" event sets the status, and every call ends with "cancelled". */
class ServerCall extends Duplex {
  readonly metadata = new Metadata();
  request: Buffer | undefined;
  cancelled = false;
  readonly #socket: Socket;
  readonly #id: number;
  #status = { code: status.OK, details: "OK" };

  constructor(socket: Socket, id: number) {
    super({ objectMode: true, autoDestroy: false });
    this.#socket = socket;
    this.#id = id;
    this.on("error", ({ code = status.UNKNOWN, details = "" }: Error & Partial<StatusObject>) => {
      this.#status = { code, details };
      this.end();
    });
  }

  getPeer(): string {
    return `${this.#socket.remoteAddress}:${this.#socket.remotePort}`;
  }

  cancel(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    this.emit("cancelled");
    this.destroy();
  }

  override _read(): void {}

  override _write(bytes: Buffer, _: string, done: () => void): void {
    send(this.#socket, { id: this.#id, kind: "message", bytes: Buffer.from(bytes) });
    done();
  }

  override _final(done: () => void): void {
    send(this.#socket, { id: this.#id, kind: "status", ...this.#status });
    this.#socket.thread.after(0, () => this.cancel());
    done();
  }
}

type Handler = (call: ServerCall, done: (error: object | null, response?: Buffer) => void) => void;
type MetadataListener = { onReceiveMetadata(metadata: Metadata, pass: () => void): void };
type Responder = { start(next: (listener: MetadataListener) => void): void };
type Interceptor = () => { readonly responder: Responder };

class Server {
  readonly #methods = new Map<string, { readonly takesStream: boolean; readonly handler: Handler }>();

  addService(
    methods: Record<string, MethodDefinition<Buffer, Buffer>>,
    handlers: Record<string, Handler>,
  ): void {
    for (const [name, { path, requestStream }] of Object.entries(methods))
      this.#methods.set(path, { takesStream: requestStream, handler: handlers[name] as Handler });
  }

  createHttp2Server(): void {}

  createConnectionInjector(interceptors: readonly Interceptor[]) {
    return { injectConnection: (socket: Socket) => this.#serve(socket, interceptors), destroy: () => {} };
  }

  #serve(socket: Socket, interceptors: readonly Interceptor[]): void {
    const calls = new Map<number, ServerCall>();
    socket.once("close", () => {
      for (const call of calls.values()) call.cancel();
    });
    socket.on("frame", (frame: Frame) => {
      const { id } = frame;
      if (frame.kind === "ping") send(socket, { id, kind: "pong" });
      else if (frame.kind === "message") calls.get(id)?.push(frame.bytes);
      else if (frame.kind === "end") calls.get(id)?.push(null);
      else if (frame.kind === "cancel") calls.get(id)?.cancel();
      else if (frame.kind === "open") {
        const call = new ServerCall(socket, id).once("cancelled", () => calls.delete(id));
        calls.set(id, call);
        for (const [name, value] of Object.entries(frame.headers))
          if (name.startsWith("coffer-")) call.metadata.set(name, value);
        for (const intercept of interceptors)
          intercept().responder.start((listener) => listener.onReceiveMetadata(call.metadata, () => {}));
        this.#begin(call, frame.headers[":path"] ?? "");
      }
    });
  }

  #begin(call: ServerCall, path: string): void {
    const method = this.#methods.get(path);
    const done = (error: object | null, response?: Buffer) =>
      error ? call.emit("error", error) : call.end(response);
    if (method === undefined) done({ code: status.UNIMPLEMENTED, details: `no method ${path}` });
    else if (method.takesStream) method.handler(call, done);
    else call.once("data", (request) => method.handler(Object.assign(call, { request }), done));
  }
}

class ServerInterceptingCall {
  readonly responder: Responder;

  constructor(_call: unknown, responder: Responder) {
    this.responder = responder;
  }
}

export const GRPC_MODULE = {
  ...{ Server, ServerInterceptingCall, status },
  ServerCredentials: { createInsecure: () => undefined },
  experimental: { createServerCredentialsWithInterceptors: (_: unknown, all: Interceptor[]) => all },
};

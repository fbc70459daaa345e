// Sends gRPC calls, which need HTTP/2 trailers. All others use HTTP/1.1 (lib/client/node-transport.ts).
import { once } from "node:events";
import { validateHeaderValue } from "node:http";
import { type ClientHttp2Stream, connect, constants, type IncomingHttpHeaders } from "node:http2";
import { isIP } from "node:net";
import type { Duplex, Readable } from "node:stream";
import { connect as connectTls } from "node:tls";
import { originOf, type ServerAddress } from "#lib/client/server-address.ts";
import { connectionOptionsOf, type TlsSettings } from "#lib/client/tls-settings.ts";
import {
  requestLineOf,
  type Transport,
  TransportError,
  type WireRequest,
  type WireResponse,
} from "#lib/client/transport.ts";
import type { Target } from "./dial.ts";
import { GrpcConnection } from "./grpc-connection.ts";

/** Node's default of 10 MiB resets calls when many are in flight. Flow control limits each call's buffers. */
const MAX_SESSION_MIB = 512;
const MAX_ATTEMPTS = 3;
/** A call that has sent more cannot be retried. */
const MAX_REPLAYED_BYTES = 256 * 1024;

interface GrpcOptions {
  readonly tls: TlsSettings;
  readonly idleMs: number;
  readonly dial: (target: Target) => Promise<Duplex>;
}

export class GrpcTransport implements Transport {
  readonly #options: GrpcOptions;
  readonly #connections = new Map<string, Promise<GrpcConnection>>();

  constructor(options: GrpcOptions) {
    this.#options = options;
  }

  async send(request: WireRequest): Promise<WireResponse> {
    const { method, address, target, headers, body, signal } = request;
    const origin = originOf(address);
    using replay = body === undefined ? undefined : new ReplayableBody(body as Readable);
    try {
      for (let attempt = 1; ; attempt++) {
        const connection = await this.#connection(origin, address);
        const stream = connection.session.request(
          {
            ...http2Headers(headers),
            ":method": method,
            ":path": target,
            ":authority": new URL(origin).host,
            ":scheme": "https",
            te: "trailers",
          },
          { endStream: body === undefined, signal },
        );
        connection.watch(stream);
        replay?.pipe(stream);
        try {
          return await responseOf(stream);
        } catch (error) {
          // The host has not processed such a call (RFC 9113 §8.7), as when it rotates its connections.
          const isRefused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM;
          if (!isRefused || attempt === MAX_ATTEMPTS || replay?.rewind(stream) === false) throw error;
        }
      }
    } catch (error) {
      const reason = `no HTTP/2 response: ${(error as Error).message}`;
      throw new TransportError({
        ...requestLineOf(request),
        reason,
        delivery: "unknown",
        code: "HTTP2",
        cause: error,
      });
    }
  }

  close(): void {
    this.closeIdle();
  }

  /** Calls in flight still complete. */
  closeIdle(): void {
    // The call that opened it has reported a failure.
    for (const connection of this.#connections.values())
      connection.then((open) => open.retire()).catch(() => undefined);
    this.#connections.clear();
  }

  #connection(origin: string, address: ServerAddress): Promise<GrpcConnection> {
    const known = this.#connections.get(origin);
    if (known) return known;
    const opened = this.#open(origin, address, () => {
      // An old connection may close after the next one has begun.
      if (this.#connections.get(origin) === opened) this.#connections.delete(origin);
    });
    this.#connections.set(origin, opened);
    return opened;
  }

  async #open(origin: string, { host, port }: ServerAddress, forget: () => void): Promise<GrpcConnection> {
    try {
      const secure = await connectionOptionsOf(this.#options.tls);
      const socket = await this.#options.dial({ host, port });
      const named = isIP(host) === 0 ? { servername: host } : {};
      const secured = connectTls({ ...secure, ...named, host, socket, ALPNProtocols: ["h2"] });
      const session = connect(origin, { createConnection: () => secured, maxSessionMemory: MAX_SESSION_MIB });
      const connection = new GrpcConnection(session, { idleMs: this.#options.idleMs, forget });
      await once(session, "connect");
      return connection;
    } catch (error) {
      forget();
      throw error;
    }
  }
}

/** Records the start of a request body until it is disposed. */
class ReplayableBody implements Disposable {
  readonly #source: Readable;
  readonly #chunks: Buffer[] = [];
  #bytes = 0;

  constructor(source: Readable) {
    this.#source = source.pause().on("data", this.#record);
  }

  readonly #record = (chunk: Buffer): void => {
    this.#bytes += chunk.length;
    if (this.#bytes <= MAX_REPLAYED_BYTES) this.#chunks.push(chunk);
    else this[Symbol.dispose]();
  };

  pipe(stream: ClientHttp2Stream): void {
    for (const chunk of this.#chunks) stream.write(chunk);
    this.#source.pipe(stream);
  }

  /** @returns whether the next stream can get the whole body */
  rewind(failed: ClientHttp2Stream): boolean {
    this.#source.unpipe(failed).pause();
    return this.#bytes <= MAX_REPLAYED_BYTES;
  }

  [Symbol.dispose](): void {
    this.#source.off("data", this.#record);
    this.#chunks.length = 0;
  }
}

/**
 * Node's HTTP/2 client drops an invalid value, and sends only the low byte of each character. Redaction would
 * not find a credential that was changed that way. @throws Error without the value
 */
function http2Headers(headers: WireRequest["headers"]): Record<string, string[]> {
  for (const [name, value] of headers) validateHeaderValue(name, value);
  // HTTP/2 frames the body itself, and forbids whitespace around a value.
  const sent = headers.filter(([name]) => name !== "transfer-encoding");
  return Object.fromEntries(sent.map(([name, value]) => [name, splitMetadata(name, value.trim())]));
}

/** Node joins repeated headers, but gRPC's C library cannot decode joined binary metadata. */
export function splitMetadata(name: string, value: string): string[] {
  return name.endsWith("-bin") ? value.split(", ") : [value];
}

/** UNAVAILABLE, which clients also report when their own connection drops. */
const INTERRUPTED = {
  "grpc-status": "14",
  "grpc-message": "Coffer broker: the host closed the call without a status",
};

function responseOf(stream: ClientHttp2Stream): Promise<WireResponse> {
  return new Promise((resolve, reject) => {
    stream.once("error", reject);
    // Node emits no error for a lost connection, or a reset with CANCEL or NO_ERROR.
    stream.once("close", () => reject(new Error("the stream was closed")));
    stream.once("trailers", (trailers: IncomingHttpHeaders) => Object.assign(stream, { trailers }));
    stream.once("response", ({ ":status": status = 0, ...headers }) => {
      const needsTrailers = status === 200 && headers["grpc-status"] === undefined;
      if (needsTrailers) Object.assign(stream, { trailers: INTERRUPTED });
      resolve({ status, headers, body: stream });
    });
  });
}

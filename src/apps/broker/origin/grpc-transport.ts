// Sends gRPC calls, which need HTTP/2 trailers. All others use HTTP/1.1 (lib/client/node-transport.ts).
import { once } from "node:events";
import { validateHeaderValue } from "node:http";
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type IncomingHttpHeaders,
} from "node:http2";
import { isIP } from "node:net";
import type { Duplex, Readable } from "node:stream";
import { connect as connectTls } from "node:tls";
import { originOf, type ServerAddress } from "#lib/client/server-address.ts";
import { loadTlsSettings, type TlsSettings } from "#lib/client/tls-settings.ts";
import {
  requestLineOf,
  type Transport,
  TransportError,
  type WireRequest,
  type WireResponse,
} from "#lib/client/transport.ts";
import type { Target } from "./dial.ts";

/** Node's default of 10 MiB resets calls when many are in flight. Flow control limits each call's buffers. */
const MAX_SESSION_MIB = 512;

interface GrpcOptions {
  readonly tls: TlsSettings;
  readonly idleMs: number;
  readonly dial: (target: Target) => Promise<Duplex>;
}

export class GrpcTransport implements Transport {
  readonly #options: GrpcOptions;
  readonly #sessions = new Map<string, Promise<ClientHttp2Session>>();

  constructor(options: GrpcOptions) {
    this.#options = options;
  }

  async send(request: WireRequest): Promise<WireResponse> {
    const { method, address, target, headers, body, signal } = request;
    const origin = originOf(address);
    try {
      const session = await this.#session(origin, address);
      const stream = session.request(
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
      if (body !== undefined) (body as Readable).pipe(stream);
      return await responseOf(stream);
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
    for (const session of this.#sessions.values())
      session.then((open) => open.close()).catch(() => undefined);
    this.#sessions.clear();
  }

  #session(origin: string, address: ServerAddress): Promise<ClientHttp2Session> {
    const known = this.#sessions.get(origin);
    if (known) return known;
    const opened = this.#open(origin, address, () => {
      // An old session may close after the next one has begun.
      if (this.#sessions.get(origin) === opened) this.#sessions.delete(origin);
    });
    this.#sessions.set(origin, opened);
    return opened;
  }

  async #open(
    origin: string,
    { host, port }: ServerAddress,
    forget: () => void,
  ): Promise<ClientHttp2Session> {
    try {
      const secure = await loadTlsSettings(this.#options.tls);
      const socket = await this.#options.dial({ host, port });
      const named = isIP(host) === 0 ? { servername: host } : {};
      const secured = connectTls({ ...secure, ...named, host, socket, ALPNProtocols: ["h2"] });
      const session = connect(origin, { createConnection: () => secured, maxSessionMemory: MAX_SESSION_MIB });
      session.setTimeout(this.#options.idleMs, () => {
        // A quiet stream keeps the closed session alive, but new calls need another one.
        forget();
        session.close();
      });
      session.once("close", forget);
      session.once("goaway", forget);
      await once(session, "connect");
      session.on("error", forget);
      return session;
    } catch (error) {
      forget();
      throw error;
    }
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

// The interface between the client and the network, which tests and dry runs replace.
import type { Duplex, Readable } from "node:stream";
import { originOf, type ServerAddress } from "./server-address.ts";

/** A function is called for each attempt, so that an upload can follow a redirect. */
export type BodySource = Uint8Array | (() => Readable);

export interface WireRequest {
  readonly method: string;
  readonly address: ServerAddress;
  /** Path and query, percent-encoded. */
  readonly target: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** A stream is sent only once. Its length is in the headers if known. */
  readonly body: BodySource | Readable | undefined;
  readonly signal: AbortSignal;
  /** Asked once the connection is established. If false, the request fails without being sent. */
  readonly isWanted?: () => boolean;
}

/** A request as messages name it. */
export interface RequestLine {
  readonly method: string;
  readonly url: string;
}

export function requestLineOf({
  method,
  address,
  target,
}: Pick<WireRequest, "method" | "address" | "target">): RequestLine {
  return { method, url: originOf(address) + target };
}

export interface WireResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The caller must read it to its end or destroy it, since it holds the connection. */
  readonly body: Readable;
  /** With status 101: the upgraded connection. */
  readonly channel?: Duplex;
  /** With a 2xx status that preceded the end of a streamed upload: resolves once it is sent or has failed. */
  readonly uploaded?: Promise<void>;
}

export interface Transport {
  /** @throws TransportError */
  send(request: WireRequest): Promise<WireResponse>;
  close(): void;
}

/** Whether the server may have received the request. A request that was `not-sent` can always be repeated. */
export type Delivery = "not-sent" | "unknown";

export interface TransportErrorOptions extends RequestLine {
  readonly reason: string;
  readonly delivery: Delivery;
  /**
   * A code of Node or OpenSSL (ECONNREFUSED, CERT_HAS_EXPIRED …), or TIMEOUT, TOO_LARGE, BAD_ANSWER, SETUP,
   * REDIRECT, REDIRECTED_TWICE.
   */
  readonly code: string;
  readonly cause?: unknown;
}

/** No usable response: a connection, certificate, timeout or format failure. */
export class TransportError extends Error {
  readonly method: string;
  readonly url: string;
  readonly reason: string;
  readonly delivery: Delivery;
  readonly code: string;

  constructor(options: TransportErrorOptions) {
    super(`${options.method} ${options.url}: ${options.reason}`, { cause: options.cause });
    this.name = "TransportError";
    this.method = options.method;
    this.url = options.url;
    this.reason = options.reason;
    this.delivery = options.delivery;
    this.code = options.code;
  }
}

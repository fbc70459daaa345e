// HTTP requests of a SharedStore to one of several addresses: the next one after a failure.
import { Readable } from "node:stream";
import { NodeTransport } from "#lib/client/node-transport.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { readBody } from "#lib/client/response.ts";
import { parseServerAddress, type ServerAddress } from "#lib/client/server-address.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { requestLineOf, TransportError, type WireRequest } from "#lib/client/transport.ts";
import { DEADLINE_MS } from "./deadline.ts";

export interface HttpAccessOptions {
  readonly addresses: readonly string[];
  readonly tls: TlsSettings;
  readonly maxConnections: number;
  /** Absent: connections are direct. */
  readonly proxy?: ProxySettings | undefined;
}

export interface StoreRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** Path and query, percent-encoded. */
  readonly target: string;
  readonly headers?: WireRequest["headers"];
  readonly body?: StoreBody;
}

/** Content that is too large for memory, and is read while it is sent. */
export interface LargeBody {
  readonly length: number;
  /** Called for each attempt. @param range of bytes, both ends included; default: all */
  open(range?: { readonly start: number; readonly end: number }): Readable;
}

export type StoreBody = Uint8Array | LargeBody;

/** A successful response with an unread body, which fails if it stalls. */
export interface OpenResponse extends Pick<StoreResponse, "status" | "headers"> {
  readonly content: AsyncIterable<Uint8Array>;
}

export interface StoreResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Uint8Array;
}

/** A transfer of large content may last as long as something moves. */
const STALL_MS = 60_000;
const IDLE_MS = 30_000;
/** A list of many large entries. */
const MAX_RESPONSE_BYTES = 256 * 1024 * 1024;

export class HttpAccess {
  readonly #transport: NodeTransport;
  readonly #addresses: readonly ServerAddress[];
  #next = 0;

  /** @throws TypeError for an invalid address */
  constructor({ addresses, tls, maxConnections, proxy }: HttpAccessOptions) {
    this.#addresses = addresses.map(parseServerAddress);
    const connections = { limit: maxConnections, idleMs: IDLE_MS };
    this.#transport = new NodeTransport({ tls, proxy, connections, leavesRejecting: true });
  }

  /** @throws TransportError if there was no response: the request may have been executed */
  async send(request: StoreRequest): Promise<StoreResponse> {
    const deadline = AbortSignal.timeout(DEADLINE_MS);
    for (let tried = 1; ; tried++) {
      try {
        return await this.#sendOnce(request, deadline);
      } catch (error) {
        const isSent = !(error instanceof TransportError) || error.delivery !== "not-sent";
        if (isSent || deadline.aborted || tried >= this.#addresses.length) throw error;
      }
    }
  }

  /** Streams the response of the first address. @throws as `send` */
  async open({ method, target, headers = [] }: StoreRequest): Promise<StoreResponse | OpenResponse> {
    const address = this.#addresses[0] as ServerAddress;
    const stall = new StallWatch();
    const request = { method, address, target: address.basePath + target, headers, body: undefined };
    const response = await this.#transport.send({ ...request, signal: stall.signal });
    const { status, headers: received } = response;
    if (status === 200) return { status, headers: received, content: stall.watched(response.body) };
    const body = await readBody(response, MAX_RESPONSE_BYTES, requestLineOf(request));
    return { status, headers: received, body };
  }

  close(): void {
    this.#transport.close();
  }

  async #sendOnce(
    { method, target, headers = [], body }: StoreRequest,
    deadline: AbortSignal,
  ): Promise<StoreResponse> {
    const at = this.#next;
    const address = this.#addresses[at] as ServerAddress;
    const { stall, ...transfer } = transferOf(headers, body, deadline);
    const request = { method, address, target: address.basePath + target, ...transfer };
    try {
      const response = await this.#transport.send(request);
      // While S3 completes a multipart upload, it sends blanks for minutes to show progress.
      const watched = stall ? { ...response, body: Readable.from(stall.watched(response.body)) } : response;
      const content = await readBody(watched, MAX_RESPONSE_BYTES, requestLineOf(request));
      if (response.status >= 500) this.#moveOn(at);
      return { status: response.status, headers: response.headers, body: content };
    } catch (error) {
      this.#moveOn(at);
      // After a silent failover, each other connection would cost another deadline.
      if (request.signal.aborted) this.#transport.dropIdle();
      throw reasonOf(error, request.signal);
    }
  }

  #moveOn(from: number): void {
    if (this.#next === from) this.#next = (from + 1) % this.#addresses.length;
  }
}

function transferOf(
  headers: NonNullable<StoreRequest["headers"]>,
  body: StoreBody | undefined,
  deadline: AbortSignal,
): Pick<WireRequest, "headers" | "body" | "signal"> & { readonly stall?: StallWatch } {
  if (body === undefined || body instanceof Uint8Array) return { headers, body, signal: deadline };
  const stall = new StallWatch();
  return {
    headers: [...headers, ["Content-Length", String(body.length)]],
    body: () => Readable.from(stall.watched(body.open()), { objectMode: false }),
    signal: stall.signal,
    stall,
  };
}

/** A body that a timeout interrupts fails with only "aborted". */
function reasonOf(error: unknown, signal: AbortSignal | undefined): unknown {
  if (!signal?.aborted || error instanceof TransportError) return error;
  return new Error("timed out waiting for the rest of the response", { cause: error });
}

/** Aborts a transfer that makes no progress. */
class StallWatch {
  readonly #controller = new AbortController();
  readonly #timer = setTimeout(() => {
    this.#controller.abort(new Error(`nothing was transferred for ${STALL_MS / 1000} s`));
  }, STALL_MS).unref();

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  async *watched(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      for await (const part of stream) {
        yield part;
        this.#timer.refresh();
      }
    } catch (error) {
      throw reasonOf(error, this.signal);
    }
  }
}

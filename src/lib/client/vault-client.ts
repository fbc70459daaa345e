// A client of Vault's HTTP API for the command line, the transit seal and other programs. It reads no
// environment variables and prints nothing.
import type { Readable } from "node:stream";
import { allPages } from "#lib/base/list-pages.ts";
import { kindOf404 } from "#lib/base/not-found.ts";
import { Secret } from "#lib/base/secret.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { ageOfCached, cacheBypassHeader, type Lookup } from "./cached-grant.ts";
import { type Envelope, joinedPages, readEnvelope } from "./envelope.ts";
import { Exchange, type OutgoingRequest, type RateLimit } from "./exchange.ts";
import { type HeldRequestError, heldRequestIn } from "./held-request.ts";
import { isJsonObject, type Json, stringifyJson } from "./json-text.ts";
import { NodeTransport } from "./node-transport.ts";
import type { ProxySettings } from "./proxy-settings.ts";
import { apiErrorOf, readBody, readJson } from "./response.ts";
import {
  originOf,
  parseServerAddress,
  type Query,
  requestTarget,
  type ServerAddress,
} from "./server-address.ts";
import type { TlsSettings } from "./tls-settings.ts";
import type { BodySource, Transport, WireResponse } from "./transport.ts";

export interface ClientOptions {
  /** `https://host:port`, `http://host:port` or `unix:///path`. */
  readonly address: string;
  readonly token?: Secret | undefined;
  readonly namespace?: string | undefined;
  /** Sent with every request. A name may occur several times. */
  readonly headers?: readonly (readonly [name: string, value: string])[] | undefined;
  readonly tls?: TlsSettings | undefined;
  readonly proxy?: ProxySettings | undefined;
  /** For all attempts of a request together; 0 for no limit. Default: 60,000. */
  readonly timeoutMs?: number | undefined;
  /** Further attempts after a failed one (resend.ts). Default: 2. */
  readonly retries?: number | undefined;
  readonly rateLimit?: RateLimit | undefined;
  /** Follows one redirect (resend.ts). Default: true. */
  readonly followRedirects?: boolean | undefined;
  /** Default: 128 MiB. Streams have no limit. */
  readonly maxResponseBytes?: number | undefined;
  readonly transport?: Transport | undefined;
  /** Accepts a lease or token from a proxy's cache only after a lookup (cached-grant.ts). Default: false. */
  readonly checksCachedGrants?: boolean | undefined;
  /** Gets each error for a request that a control group holds, even if the caller catches it. */
  readonly onHeld?: ((held: HeldRequestError) => void) | undefined;
}

export interface ApiRequest {
  readonly method: string;
  /** Decoded, without `/v1/`. */
  readonly path: string;
  readonly query?: Query | undefined;
  readonly json?: Json | undefined;
  readonly body?: BodySource | undefined;
  readonly headers?: readonly (readonly [name: string, value: string])[] | undefined;
  /** It can be repeated safely. Default: true for GET and HEAD. */
  readonly repeatable?: boolean | undefined;
  /** Statuses from 400 up that are not errors. */
  readonly expected?: ((status: number) => boolean) | undefined;
}

export interface RelayedRequest {
  readonly method: string;
  /** Path and query as received. */
  readonly target: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: Uint8Array | undefined;
  /** As in `WireRequest`. */
  readonly isWanted?: () => boolean;
}

export interface ApiResponse {
  readonly status: number;
  readonly bytes: Uint8Array;
  /** A node without a leader has responded from old data. */
  readonly isStale?: true;
  /** A proxy has responded from its cache. */
  readonly isCached?: true;
  /** With `checksCachedGrants`: how much of the duration of a cached lease or token has passed. */
  readonly ageMs?: number;
}

const DEFAULT_TIMEOUT_MS = 60_000;
const DEFAULT_RETRIES = 2;
const DEFAULT_MAX_RESPONSE_BYTES = 128 * 1024 * 1024;

export class VaultClient implements Disposable {
  readonly #address: ServerAddress;
  readonly #namespace: string | undefined;
  readonly #maxResponseBytes: number;
  readonly #options: ClientOptions;
  readonly #transport: Transport;
  readonly #exchange: Exchange;

  /** @throws TypeError for an unusable address */
  constructor(options: ClientOptions) {
    this.#options = options;
    this.#address = parseServerAddress(options.address);
    this.#namespace = normalNamespace(options.namespace);
    this.#maxResponseBytes = options.maxResponseBytes ?? DEFAULT_MAX_RESPONSE_BYTES;
    this.#transport = options.transport ?? new NodeTransport({ tls: options.tls, proxy: options.proxy });
    this.#exchange = new Exchange({
      transport: this.#transport,
      timeoutMs: options.timeoutMs ?? DEFAULT_TIMEOUT_MS,
      retries: options.retries ?? DEFAULT_RETRIES,
      followRedirects: options.followRedirects ?? true,
      rateLimit: options.rateLimit,
      maxResponseBytes: this.#maxResponseBytes,
    });
  }

  /** A client with other options that shares these connections. Closing either client is enough. */
  with(changes: Omit<Partial<ClientOptions>, "tls" | "proxy" | "transport">): VaultClient {
    return new VaultClient({ ...this.#options, transport: this.#transport, ...changes });
  }

  get origin(): string {
    return originOf(this.#address);
  }

  get hasToken(): boolean {
    return (this.#options.token?.length ?? 0) > 0;
  }

  /** @returns `undefined` if the server has no value, data or warnings. @throws ApiError for any other 404 */
  async read(path: string, query?: Query): Promise<Envelope | undefined> {
    return await this.#readOrNothing({ method: "GET", path, query });
  }

  /** Gets all pages if a policy limits their size. @returns `undefined` when there is nothing */
  async list(path: string, query: Query = []): Promise<Envelope | undefined> {
    const pages = await allPages((after) => {
      const ofPage: Query =
        after === undefined ? query : [...query.filter(([name]) => name !== "after"), ["after", after]];
      return this.#readOrNothing({ method: "GET", path, query: [...ofPage, ["list", "true"]] });
    });
    return joinedPages(pages);
  }

  async write(path: string, data?: Json): Promise<Envelope | undefined> {
    return await this.envelope({ method: "PUT", path, json: data });
  }

  async post(path: string, data?: Json): Promise<Envelope | undefined> {
    return await this.envelope({ method: "POST", path, json: data });
  }

  /** A JSON merge patch (RFC 7396): `null` removes a member. */
  async patch(path: string, data: Json): Promise<Envelope | undefined> {
    const headers = [["Content-Type", "application/merge-patch+json"]] as const;
    return await this.envelope({ method: "PATCH", path, json: data, headers });
  }

  async delete(path: string, query?: Query): Promise<Envelope | undefined> {
    return await this.envelope({ method: "DELETE", path, query });
  }

  /** @returns `undefined` when the response has no body */
  async envelope(request: ApiRequest): Promise<Envelope | undefined> {
    const { bytes, ageMs } = await this.call(request);
    const envelope = bytes.length === 0 ? undefined : this.#toEnvelope(bytes, request);
    return envelope && ageMs ? { ...envelope, ageMs } : envelope;
  }

  /** For `sys/` paths that respond without an envelope. @returns `undefined` for an empty body */
  async json(request: ApiRequest): Promise<Json | undefined> {
    const { bytes } = await this.call(request);
    return bytes.length === 0 ? undefined : readJson(bytes, this.#askedFor(request));
  }

  /** @throws ApiError, TransportError */
  async call(request: ApiRequest): Promise<ApiResponse> {
    const response = await this.#send(request);
    const isChecked = response.isCached && this.#options.checksCachedGrants && response.status === 200;
    const cached = isChecked && this.#toEnvelope(response.bytes, request);
    if (!cached) return response;
    const ageMs = await ageOfCached(cached, request.path, (lookup) => this.#lookUp(lookup));
    if (ageMs !== undefined) return { ...response, ageMs };
    return await this.#send({ ...request, headers: [...(request.headers ?? []), cacheBypassHeader()] });
  }

  #lookUp({ path, json, token }: Lookup): Promise<Envelope | undefined> {
    const client = this.with({ checksCachedGrants: false, ...(token && { token: Secret.ofText(token) }) });
    return client.envelope({ method: json ? "PUT" : "GET", path, json, repeatable: true });
  }

  async #send(request: ApiRequest): Promise<ApiResponse> {
    const received = await this.#exchange.run(this.#outgoing(request), async (response) => ({
      status: response.status,
      bytes: await readBody(response, this.#maxResponseBytes, this.#askedFor(request)),
      ...(Number(response.headers.age) > 0 && { isStale: true as const }),
      ...(response.headers["x-cache"] === "HIT" && { isCached: true as const }),
    }));
    const held = heldRequestIn(received.bytes, this.#askedFor(request));
    if (!held) return received;
    this.#options.onHeld?.(held);
    throw held;
  }

  /** Discards the body. @throws ApiError, TransportError */
  async responseHead(request: ApiRequest): Promise<Pick<WireResponse, "status" | "headers">> {
    return await this.#exchange.run(this.#outgoing(request), async ({ status, headers, body }) => {
      body.destroy();
      return { status, headers };
    });
  }

  /** Streams the body, which the caller must drain or destroy. The time limit covers only the headers. */
  async stream(request: ApiRequest): Promise<Readable> {
    return await this.#exchange.run(this.#outgoing(request), async (response, clearDeadline) => {
      clearDeadline();
      return response.body;
    });
  }

  /**
   * Sends another client's request unchanged, once. The caller reads or destroys the response's body.
   * @param read runs within the request's timeout
   */
  async relay(
    request: RelayedRequest,
    read = async (response: WireResponse): Promise<WireResponse> => response,
  ): Promise<WireResponse> {
    const outgoing = {
      ...request,
      address: this.#address,
      target: this.#address.basePath + request.target,
      repeatable: false,
      expected: () => true,
    };
    return await this.#exchange.run(outgoing, read);
  }

  close(): void {
    this.#transport.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #readOrNothing(request: ApiRequest): Promise<Envelope | undefined> {
    const { status, bytes } = await this.call({ ...request, expected: (code) => code === 404 });
    if (status !== 404) return bytes.length === 0 ? undefined : this.#toEnvelope(bytes, request);
    const error = apiErrorOf(this.#askedFor(request), status, bytes);
    if (kindOf404(bytes) !== "absent") throw error;
    const hasContent = isJsonObject(error.data) || error.warnings.length > 0;
    return hasContent ? this.#toEnvelope(bytes, request) : undefined;
  }

  #toEnvelope(bytes: Uint8Array, request: ApiRequest): Envelope | undefined {
    const body = readJson(bytes, this.#askedFor(request));
    return isJsonObject(body) ? readEnvelope(body) : undefined;
  }

  #outgoing(request: ApiRequest): OutgoingRequest {
    return {
      method: methodOf(request),
      address: this.#address,
      target: requestTarget(this.#address.basePath, request.path, request.query),
      headers: [...this.#commonHeaders(), ...(request.headers ?? [])],
      body: request.json === undefined ? request.body : new TextEncoder().encode(stringifyJson(request.json)),
      repeatable: request.repeatable ?? (request.method === "GET" || request.method === "HEAD"),
      expected: request.expected ?? (() => false),
    };
  }

  #commonHeaders(): (readonly [string, string])[] {
    const { token, headers: further = [] } = this.#options;
    const headers: [string, string][] = [["X-Vault-Request", "true"]];
    if (token && this.hasToken) headers.push(["X-Vault-Token", new TextDecoder().decode(token.reveal())]);
    if (this.#namespace !== undefined) headers.push(["X-Vault-Namespace", this.#namespace]);
    return [...headers, ...further];
  }

  #askedFor(request: ApiRequest) {
    const target = requestTarget(this.#address.basePath, request.path, request.query);
    return { method: methodOf(request), url: this.origin + target };
  }
}

function normalNamespace(namespace: string | undefined): string | undefined {
  const path = namespace && withoutSlashes(namespace);
  return path === undefined || path === "" ? undefined : `${path}/`;
}

/** The server treats PUT and POST alike, but proxies such as NGINX resend a PUT whose response is lost. */
function methodOf({ method }: ApiRequest): string {
  return method === "PUT" ? "POST" : method;
}

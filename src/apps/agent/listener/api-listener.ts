// Serves local clients: forwards most requests to the server and handles the agent's own endpoints.
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { utf8 } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { SERVER_UNREACHABLE } from "#lib/client/response.ts";
import type { WireResponse } from "#lib/client/transport.ts";
import type { RelayedRequest, VaultClient } from "#lib/client/vault-client.ts";
import { buildApp } from "#lib/http/app.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import { endToEndHeaders } from "#lib/http/end-to-end-headers.ts";
import type { Exchange, HttpResponse } from "#lib/http/exchange.ts";
import { checkFraming } from "#lib/http/framing.ts";
import { readInTurn } from "#lib/http/large-body.ts";
import { Listener } from "#lib/http/listener.ts";
import { hasBody, readBody } from "#lib/http/read-body.ts";
import { originFormOf, rawPathOf } from "#lib/http/request-target.ts";
import { NO_HEADER_RULES } from "#lib/http/response-headers.ts";
import { readTlsFiles, type TlsOptions } from "#lib/http/tls-options.ts";
import { tunnel, UPGRADE_HEADERS } from "#lib/http/tunnel.ts";
import { giveAccess, removeStaleSocket } from "#lib/http/unix-socket.ts";
import type { TakeChannel } from "#lib/http/upgrade.ts";
import { isCacheable, isTokenHeader, pathOf, tokenOf } from "../cache/cached-request.ts";
import type { ResponseCache } from "../cache/response-cache.ts";
import type { OwnToken } from "../settings/forwarding.ts";
import type { AgentListenerSettings } from "../settings/listener.ts";
import type { AgentMetrics } from "./agent-metrics.ts";
import { usesToken, withoutToken, withPlainBody, withReadableResponse } from "./own-token.ts";
import { awaitedBy, relayWithRetries } from "./relay.ts";

export interface ApiListenerOptions extends ForwardingAccess {
  readonly settings: AgentListenerSettings;
  /** Without a token. A new login may replace it. */
  readonly client: () => VaultClient;
  readonly metrics: AgentMetrics;
  readonly cache: ResponseCache | undefined;
  readonly retries: number;
  readonly logger: Logger;
  readonly onQuit: () => void;
  /** Called when the server denies a request with the agent's own token. */
  readonly onDenied: () => void;
}

const READ_MS = 30_000;
const IDLE_MS = 300_000;
const MAX_BODY_BYTES = 32 * 1024 * 1024;
const MAX_CLEAR_BYTES = 64 * 1024;
const STATUSES: Readonly<Partial<Record<VaultError["code"], number>>> = {
  invalid_request: 400,
  not_found: 404,
  unsupported_operation: 405,
  missing_state: 412,
  too_large: 413,
  too_many_requests: 429,
  upstream_failed: 502,
};

export class ApiListener {
  readonly #options: ApiListenerOptions;
  readonly #listener: Listener;
  #tls: TlsOptions | undefined;
  /** Limits memory, since many clients may send large bodies at the same time. */
  readonly #bodies = new BodyBudget({ memory: BodyBudget.memory(), bytes: MAX_BODY_BYTES });

  /**
   * @param closed a listener with the same settings, whose certificates are used instead of the files
   * @throws the system's error for certificate files that cannot be read
   */
  constructor(options: ApiListenerOptions, closed?: ApiListener) {
    this.#options = options;
    const { place, tls } = options.settings;
    this.#tls = closed ? closed.#tls : tls && readTlsFiles(tls);
    const app = buildApp({
      respond: (exchange) => this.#respond(exchange),
      rejection,
      headers: { rules: () => NO_HEADER_RULES, node: {} },
      logger: options.logger,
    });
    this.#listener = new Listener(app, {
      ...("socketPath" in place ? { host: "", port: 0, socketPath: place.socketPath } : place),
      isAlone: true,
      tls: this.#tls,
      readHeaderTimeoutMs: READ_MS,
      readTimeoutMs: READ_MS,
      idleTimeoutMs: IDLE_MS,
      webSockets: { serves: isSubscription, upgrade: (incoming) => this.#upgrade(incoming) },
    });
  }

  /** The address in the form that clients such as `vault` accept. */
  get address(): string {
    const { place, tls } = this.#options.settings;
    if ("socketPath" in place) return `unix://${place.socketPath}`;
    const host = place.host.includes(":") ? `[${place.host}]` : place.host;
    return `${tls ? "https" : "http"}://${host}:${place.port}`;
  }

  /** @throws the system's error if the address is in use */
  async listen(): Promise<void> {
    const { place } = this.#options.settings;
    if ("socketPath" in place) await removeStaleSocket(place.socketPath);
    await this.#listener.listen();
    if ("socketPath" in place) giveAccess(place);
  }

  /** Loads changed certificates for new connections. @throws as the constructor, and keeps the old one */
  renewCertificate(): void {
    const { tls } = this.#options.settings;
    if (tls === undefined) return;
    const renewed = readTlsFiles(tls);
    this.#listener.setTls(renewed);
    this.#tls = renewed;
  }

  async close(): Promise<void> {
    await this.#listener.close(1000);
  }

  #respond(exchange: Exchange): HttpResponse | Promise<HttpResponse> {
    const { incoming } = exchange;
    const { settings, metrics, cache } = this.#options;
    const path = rawPathOf(incoming.url ?? "/").replace(/^\/proxy\/v1\//, "/agent/v1/");
    // Prometheus cannot send the header that may be required for other requests.
    if (path === "/agent/v1/metrics") {
      checkForm(incoming);
      return metrics.respond(exchange);
    }
    this.#admit(incoming);
    if (path === "/agent/v1/quit" && settings.enablesQuit) return this.#quit(incoming.method);
    if (path === "/agent/v1/cache-clear") return clearCache(cache, incoming);
    if (path.startsWith("/agent/v1/")) throw new VaultError("not_found", `the agent has no ${path}`);
    return this.#forward(exchange);
  }

  /** @throws VaultError, FramingError */
  #admit(incoming: IncomingMessage): void {
    const { requiresHeader, servesOnlyMetrics } = this.#options.settings;
    checkForm(incoming);
    if (servesOnlyMetrics) throw new VaultError("not_found", "this listener only serves metrics");
    if (requiresHeader && incoming.headers["x-vault-request"] !== "true")
      throw new VaultError("missing_state", "missing 'X-Vault-Request' header");
  }

  #quit(method: string | undefined): HttpResponse {
    checkIsPost(method);
    this.#options.logger.info("received a request to stop the agent");
    // Sends the response first.
    setImmediate(this.#options.onQuit);
    return { status: 204, contentType: undefined, body: undefined };
  }

  async #forward(exchange: Exchange): Promise<HttpResponse> {
    const { incoming } = exchange;
    const body = hasBody(incoming)
      ? await readInTurn(exchange, { bytes: MAX_BODY_BYTES }, this.#bodies)
      : undefined;
    const request = withPlainBody({ ...this.#relayed(incoming), body });
    const { ownToken, token } = this.#options;
    if (ownToken === "never" || !usesToken(request, token() ?? "")) return this.#relay(request, incoming);
    return withoutToken(await this.#relay(withReadableResponse(request), incoming));
  }

  async #relay(request: RelayedRequest, incoming: IncomingMessage): Promise<HttpResponse> {
    const { cache, metrics } = this.#options;
    const isAwaited = awaitedBy(incoming);
    const send = async (relayed: RelayedRequest): Promise<HttpResponse> =>
      responseOf(await this.#send(relayed, isAwaited));
    if (cache === undefined) return await send(request);
    const response = await cache.respond(request, send);
    metrics.cacheAsked(response.headers?.["x-cache"] === "HIT");
    return response;
  }

  async #upgrade(incoming: IncomingMessage): Promise<HttpResponse | TakeChannel> {
    try {
      this.#admit(incoming);
      const { headers, ...rest } = this.#relayed(incoming);
      const response = await this.#send(
        { ...rest, headers: [...headers, ...UPGRADE_HEADERS] },
        awaitedBy(incoming),
      );
      if (response.channel === undefined) return { ...headOf(response), body: await buffer(response.body) };
      if (incoming.socket.destroyed) response.channel.destroy();
      return tunnel(response.channel, response);
    } catch (error) {
      return rejection(error);
    }
  }

  #relayed({ method = "GET", url = "/", headers }: IncomingMessage): RelayedRequest {
    const target = originFormOf(url);
    return { method, target, headers: forwardedHeaders(headers, this.#options), body: undefined };
  }

  /** @throws VaultError upstream_failed */
  async #send(request: RelayedRequest, isAwaited: () => boolean): Promise<WireResponse> {
    const { cache, client, metrics, retries, token, onDenied } = this.#options;
    try {
      const isBuffered = cache !== undefined && isCacheable(request);
      const response = await relayWithRetries(request, { client, retries, isAwaited, isBuffered });
      metrics.forwarded(response.status);
      if (response.status === 403 && tokenOf(request) === token()) onDenied();
      return response;
    } catch (error) {
      metrics.forwarded(502);
      const reason = `${SERVER_UNREACHABLE}: ${(error as Error).message}`;
      throw new VaultError("upstream_failed", reason);
    }
  }
}

/** In newer versions of Vault the path may start with a namespace. */
function isSubscription(target: string): boolean {
  return /^(?:[^/].*\/)?sys\/events\/subscribe\//.test(pathOf(originFormOf(target)));
}

/** @throws FramingError */
function checkForm(incoming: IncomingMessage): void {
  const { host, "transfer-encoding": transferEncoding } = incoming.headers;
  checkFraming(incoming, { host, transferEncoding });
}

function responseOf(response: WireResponse): HttpResponse {
  const { status, body } = response;
  const hasContent = status !== 204 && status !== 304;
  if (!hasContent) body.resume();
  const content = hasContent ? (Readable.toWeb(body) as ReadableStream<Uint8Array>) : undefined;
  return { ...headOf(response), body: content };
}

function headOf({ status, headers }: WireResponse): Omit<HttpResponse, "body"> {
  const given = endToEndHeaders(headers);
  const { "content-type": contentType, "set-cookie": firstCookie, ...rest } = Object.fromEntries(given);
  const cookies = given.filter(([name]) => name === "set-cookie").map(([, value]) => value);
  return { status, contentType, headers: rest, ...(firstCookie !== undefined && { cookies }) };
}

function checkIsPost(method: string | undefined): void {
  if (method !== "POST" && method !== "PUT")
    throw new VaultError("unsupported_operation", "unsupported operation");
}

/** Without a cache there is nothing to clear. As in Vault, that is not an error. */
async function clearCache(
  cache: ResponseCache | undefined,
  incoming: IncomingMessage,
): Promise<HttpResponse> {
  checkIsPost(incoming.method);
  const asked = await readBody(incoming, { limit: { bytes: MAX_CLEAR_BYTES }, parse: (bytes) => bytes });
  cache?.clear(asked);
  return { status: 200, contentType: undefined, body: undefined };
}

function rejection(error: unknown): HttpResponse {
  const isRejection = error instanceof VaultError;
  const message = isRejection ? error.message : "internal error";
  return {
    status: (isRejection && STATUSES[error.code]) || 500,
    contentType: "application/json",
    body: utf8(`${JSON.stringify({ errors: [message] })}\n`),
    ...(isRejection && error.headers && { headers: error.headers }),
  };
}

interface ForwardingAccess {
  readonly ownToken: OwnToken;
  readonly token: () => string | undefined;
  /** Prefix for the namespaces of requests; `undefined` leaves them unchanged. */
  readonly namespace: (() => string | undefined) | undefined;
}

/** @returns the headers for the server, with namespace and token as configured */
function forwardedHeaders(
  headers: IncomingHttpHeaders,
  { ownToken, token, namespace }: ForwardingAccess,
): [string, string][] {
  const given = within(namespace?.(), endToEndHeaders(headers));
  // An empty header, usually from an unset shell variable, is no token.
  const hasToken = given.some((header) => isTokenHeader(header) && header[1] !== "");
  const own = ownToken === "always" || (ownToken === "without another" && !hasToken) ? token() : undefined;
  const others = given.filter((header) => !isTokenHeader(header));
  if (own === undefined) return ownToken === "always" ? others : given;
  return [...others, ["x-vault-token", own]];
}

function within(namespace: string | undefined, headers: [string, string][]): [string, string][] {
  if (namespace === undefined) return headers;
  const isNamespace = ([name]: readonly [string, string]): boolean => name === "x-vault-namespace";
  const inner = headers.find(isNamespace)?.[1] ?? "";
  const path = [namespace, inner].flatMap((text) => text.split("/")).filter((part) => part !== "");
  return [...headers.filter((header) => !isNamespace(header)), ["x-vault-namespace", path.join("/")]];
}

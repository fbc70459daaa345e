// The HTTP and HTTPS transport. Keeps connections alive and explains failures.
import type { Agent, AgentOptions, ClientRequest, IncomingMessage, RequestOptions } from "node:http";
import type { LookupFunction } from "node:net";
import type { Readable } from "node:stream";
import { FileFingerprints } from "./file-fingerprints.ts";
import type { ProxySettings } from "./proxy-settings.ts";
import { hostHeaderOf, type ServerAddress } from "./server-address.ts";
import type { TlsSettings } from "./tls-settings.ts";
import {
  type Delivery,
  requestLineOf,
  type Transport,
  TransportError,
  type WireRequest,
  type WireResponse,
} from "./transport.ts";

export interface NodeTransportOptions {
  readonly tls?: TlsSettings | undefined;
  readonly proxy?: ProxySettings | undefined;
  /** Default: one connection per concurrent request, kept until the server closes it. */
  readonly connections?: ConnectionLimits | undefined;
  /**
   * Discards a connection after a rejected upload. A server that has not read the whole body may close it
   * silently, and the next request would be lost.
   */
  readonly leavesRejecting?: boolean;
  /** Default: the system's resolver. */
  readonly lookup?: LookupFunction | undefined;
}

interface ConnectionLimits {
  /** Per server. Further requests wait. */
  readonly limit: number;
  /** An unused connection is closed after this time. */
  readonly idleMs: number;
}

interface Dialer {
  request(options: RequestOptions & { readonly tunnelSignal?: AbortSignal }): ClientRequest;
  agent: Agent;
  /** Fingerprints of its certificate files. */
  files?: FileFingerprints | undefined;
}

/** An upload waits this long for `100 Continue` before it starts anyway (RFC 9110, section 10.1.1). */
const CONTINUE_WAIT_MS = 1000;

const POOL: AgentOptions = { keepAlive: true };

export class NodeTransport implements Transport {
  readonly #options: NodeTransportOptions;
  /** By scheme and proxy, since a redirect may lead to a host that is reached otherwise. */
  readonly #dialers = new Map<string, Promise<Dialer>>();
  #closed = false;

  constructor(options: NodeTransportOptions = {}) {
    this.#options = options;
  }

  async send(request: WireRequest): Promise<WireResponse> {
    const dialer = await this.#dialer(request);
    return await new Promise((resolve, reject) => {
      const outgoing = open(dialer, request);
      let reached = false;
      const onConnected = (): void => {
        reached = request.isWanted?.() ?? true;
        if (!reached) outgoing.destroy(new Error("the request was abandoned before it was sent"));
        else if (request.isWanted) sendBody(outgoing, request);
      };
      outgoing.once("socket", (socket) => {
        // A reused connection emits no connect event.
        if (!socket.connecting) onConnected();
        else socket.once(request.address.scheme === "https" ? "secureConnect" : "connect", onConnected);
      });
      outgoing.once("error", (error) => reject(transportErrorOf(error, { request, reached })));
      outgoing.once("response", (incoming) => {
        const isRejected = request.body !== undefined && (incoming.statusCode ?? 0) >= 400;
        if (isRejected && this.#options.leavesRejecting === true) outgoing.shouldKeepAlive = false;
        const isEarly = isStream(request.body) && !outgoing.writableFinished;
        if (isEarly && (incoming.statusCode ?? 0) < 300)
          resolve({ ...responseOf(incoming), uploaded: continueUpload(outgoing, incoming) });
        else resolve(responseOf(incoming));
      });
      // Without a listener, Node closes a connection whose server switches protocols.
      if (request.headers.some(([name]) => name.toLowerCase() === "upgrade")) {
        outgoing.once("upgrade", (incoming, channel, head) => {
          channel.unshift(head);
          resolve({ ...responseOf(incoming), channel });
        });
      }
      if (!request.isWanted) sendBody(outgoing, request);
    });
  }

  close(): void {
    this.#closed = true;
    for (const dialer of this.#dialers.values()) {
      // The request that needed the dialer has reported the failure.
      dialer.then(({ agent }) => agent.destroy()).catch(() => undefined);
    }
  }

  /** Closes idle connections, now and from now on. Requests in flight continue. */
  closeIdle(): void {
    for (const dialer of this.#dialers.values()) {
      dialer.then(({ agent }) => closeUnused(agent)).catch(() => undefined);
    }
  }

  /** Closes the connections that are idle now. */
  dropIdle(): void {
    for (const dialer of this.#dialers.values()) {
      dialer.then(({ agent }) => destroyUnused(agent)).catch(() => undefined);
    }
  }

  async #proxyFor(request: WireRequest): Promise<string | undefined> {
    const { proxy } = this.#options;
    if (!proxy?.http && !proxy?.https) return undefined;
    const { proxyFor } = await import("./proxy.ts");
    try {
      return proxyFor(request.address, proxy);
    } catch (error) {
      throw notSent(request, error instanceof Error ? error.message : String(error), error);
    }
  }

  async #dialer(request: WireRequest): Promise<Dialer> {
    if (this.#closed) throw notSent(request, "the client is closed", undefined);
    const { scheme } = request.address;
    const proxy = await this.#proxyFor(request);
    const key = `${scheme} ${proxy ?? ""}`;
    const opening = this.#dialers.get(key) ?? this.#open(scheme, proxy);
    this.#dialers.set(key, opening);
    try {
      const dialer = await opening;
      return dialer.files?.haveChanged()
        ? await this.#renewed(key, dialer, () => this.#open(scheme, proxy))
        : dialer;
    } catch (error) {
      this.#dialers.delete(key);
      throw notSent(
        request,
        `failed to set up TLS: ${error instanceof Error ? error.message : error}`,
        error,
      );
    }
  }

  #open(scheme: ServerAddress["scheme"], proxy: string | undefined): Promise<Dialer> {
    const { tls, connections, lookup } = this.#options;
    const pool = { ...POOL, ...poolOption(connections), ...proxyOption(proxy), ...(lookup && { lookup }) };
    return scheme === "https" ? secureDialer(tls ?? {}, pool, proxy !== undefined) : plainDialer(pool);
  }

  /** New connections use the certificates that the files hold now. */
  async #renewed(key: string, before: Dialer, open: () => Promise<Dialer>): Promise<Dialer> {
    const opening = open();
    // A renewal may have written the certificate but not yet its key. The next change retries.
    const dialer = await opening.catch(() => undefined);
    if (dialer === undefined) return before;
    this.#dialers.set(key, opening);
    closeUnused(before.agent);
    return dialer;
  }
}

// `import()` of node:http would run its WebSocket getter, which loads undici: 40 ms per command.
async function plainDialer(pool: AgentOptions): Promise<Dialer> {
  const { Agent, request } = process.getBuiltinModule("node:http");
  return { request, agent: new Agent(pool) };
}

async function secureDialer(tls: TlsSettings, pool: AgentOptions, isProxied: boolean): Promise<Dialer> {
  const { Agent: DirectAgent, request } = process.getBuiltinModule("node:https");
  const Agent = isProxied ? (await import("./tunnel-agent.ts")).TunnelAgent : DirectAgent;
  const { connectionOptionsOf, tlsFiles } = await import("./tls-settings.ts");
  // Taken before the files are read, so that no change is missed.
  const files = new FileFingerprints(tlsFiles(tls));
  return { request, agent: new Agent({ ...pool, ...(await connectionOptionsOf(tls)) }), files };
}

/** @throws TransportError for a header that Node rejects. The message does not repeat its value */
function open(dialer: Dialer, request: WireRequest): ClientRequest {
  try {
    return dialer.request({
      ...connectionOf(request.address),
      ...requestOptionsOf(request),
      agent: dialer.agent,
      tunnelSignal: request.signal,
    });
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "UNKNOWN";
    throw notSent(
      request,
      `a header, such as the token, contains characters that cannot be sent (${code})`,
      error,
    );
  }
}

function poolOption(limits: ConnectionLimits | undefined): AgentOptions {
  return limits === undefined ? {} : { maxSockets: limits.limit, timeout: limits.idleMs };
}

function closeUnused(agent: Agent): void {
  agent.maxFreeSockets = 0;
  destroyUnused(agent);
}

function destroyUnused(agent: Agent): void {
  for (const sockets of Object.values(agent.freeSockets)) {
    for (const socket of sockets ?? []) socket.destroy();
  }
}

function proxyOption(proxy: string | undefined) {
  return proxy === undefined ? {} : { proxyEnv: { HTTP_PROXY: proxy, HTTPS_PROXY: proxy } };
}

function connectionOf(address: ServerAddress): RequestOptions {
  if (address.socketPath !== undefined) return { socketPath: address.socketPath };
  return { host: address.host, port: address.port };
}

function requestOptionsOf({ method, target, headers, body, address, signal }: WireRequest): RequestOptions {
  const all = new Map<string, string | string[]>([["Host", hostHeaderOf(address)]]);
  for (const [name, value] of headers) {
    const earlier = all.get(name);
    all.set(name, earlier === undefined ? value : [earlier, value].flat());
  }
  if (body instanceof Uint8Array) all.set("Content-Length", String(body.length));
  if (typeof body === "function") all.set("Expect", "100-continue");
  return { method, path: target, headers: Object.fromEntries(all), signal };
}

function isStream(body: WireRequest["body"]): body is Readable {
  return typeof body === "object" && "pipe" in body;
}

function sendBody(outgoing: ClientRequest, { body }: WireRequest): void {
  if (isStream(body)) {
    passOn(body, outgoing);
    return;
  }
  if (typeof body !== "function") {
    outgoing.end(body);
    return;
  }
  // A standby redirects uploads. Waiting for `100 Continue` saves sending a whole snapshot to the wrong node.
  let begun = false;
  const begin = () => {
    if (begun || outgoing.destroyed) return;
    begun = true;
    const source = body();
    source.once("error", (error) => outgoing.destroy(error));
    outgoing.once("close", () => source.destroy());
    source.pipe(outgoing);
  };
  const timer = setTimeout(begin, CONTINUE_WAIT_MS);
  outgoing.once("continue", begin);
  outgoing.once("response", () => {
    begun = true;
    clearTimeout(timer);
  });
  outgoing.once("close", () => clearTimeout(timer));
  outgoing.flushHeaders();
}

/** A failure destroys the request but never the source, whose sender may still get a response. */
function passOn(body: Readable, outgoing: ClientRequest): void {
  body.once("error", (error) => outgoing.destroy(error));
  body.once("close", () => {
    if (!body.readableEnded) outgoing.destroy();
  });
  body.pipe(outgoing);
}

/** Once a response is complete, Node stops relaying `drain`, and closes a connection that is not reusable. */
function continueUpload(outgoing: ClientRequest, incoming: IncomingMessage): Promise<void> {
  const { socket } = incoming;
  const { shouldKeepAlive } = outgoing;
  const drain = () => incoming.complete && outgoing.emit("drain");
  socket.on("drain", drain);
  outgoing.shouldKeepAlive = true;
  return new Promise((resolve) => {
    outgoing.once("close", resolve);
    outgoing.prependOnceListener("finish", () => {
      socket.off("drain", drain);
      outgoing.shouldKeepAlive = shouldKeepAlive;
      if (!shouldKeepAlive && incoming.readableEnded) socket.destroySoon();
      resolve();
    });
  });
}

function responseOf(incoming: IncomingMessage): WireResponse {
  return { status: incoming.statusCode ?? 0, headers: incoming.headers, body: incoming };
}

function notSent(request: WireRequest, reason: string, cause: unknown): TransportError {
  return new TransportError({
    ...requestLineOf(request),
    reason,
    delivery: "not-sent",
    code: "SETUP",
    cause,
  });
}

interface FailureContext {
  readonly request: WireRequest;
  /** Whether the connection was established, including any TLS handshake. */
  readonly reached: boolean;
}

const UNKNOWN_AUTHORITY = "x509: certificate signed by unknown authority";

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ENOENT: "no such socket file",
  EACCES: "permission denied on the socket file",
  ENOTFOUND: "no such host",
  EAI_AGAIN: "temporary failure in name resolution",
  ECONNRESET: "the server closed the connection before it responded",
  EPIPE: "the server closed the connection before it responded",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network is unreachable",
  ETIMEDOUT: "connection timed out",
  DEPTH_ZERO_SELF_SIGNED_CERT: UNKNOWN_AUTHORITY,
  SELF_SIGNED_CERT_IN_CHAIN: UNKNOWN_AUTHORITY,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT: UNKNOWN_AUTHORITY,
  HPE_HEADER_OVERFLOW: "the response headers are too large",
  CERT_HAS_EXPIRED: "x509: certificate has expired",
  CERT_NOT_YET_VALID: "x509: certificate is not yet valid",
};

function transportErrorOf(error: unknown, { request, reached }: FailureContext): TransportError {
  const aborted = request.signal.aborted;
  const cause: unknown = aborted ? request.signal.reason : error;
  const code = aborted ? "TIMEOUT" : codeOf(error);
  const delivery: Delivery = reached ? "unknown" : "not-sent";
  return new TransportError({
    ...requestLineOf(request),
    reason: aborted ? messageOf(cause) : reasonOf(code, error),
    delivery,
    code,
    cause,
  });
}

function reasonOf(code: string, error: unknown): string {
  const known = REASONS[code];
  if (known !== undefined) return known;
  if (code === "EPROTO" && messageOf(error).includes("alert protocol version"))
    return "tls: the server supports none of the allowed protocol versions";
  if (
    code === "EPROTO" ||
    code === "ERR_SSL_WRONG_VERSION_NUMBER" ||
    code === "ERR_SSL_PACKET_LENGTH_TOO_LONG"
  ) {
    return "server gave HTTP response to HTTPS client";
  }
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return `x509: ${messageOf(error)}`;
  if (code.startsWith("HPE_")) return `malformed HTTP response (${code})`;
  return messageOf(error);
}

function codeOf(error: unknown): string {
  if (error instanceof AggregateError) return codeOf(error.errors[0]);
  return error instanceof Error && "code" in error ? String(error.code) : "UNKNOWN";
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

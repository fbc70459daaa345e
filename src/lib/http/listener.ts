// One listening port of one thread: HTTP/1.1 in clear, or HTTP/2 and HTTP/1.1 over TLS, chosen by ALPN.
// Several threads listen on the same port (`reusePort`), and the kernel distributes the connections.

import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from "node:http";
import {
  createSecureServer,
  type Http2SecureServer,
  type SecureServerOptions,
  type ServerHttp2Session,
} from "node:http2";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { canSharePorts } from "#lib/process/platform.ts";
import { countClients } from "./admission/count-clients.ts";
import { PROBE_TARGET } from "./admission/probe-paths.ts";
import { queueHandshakes } from "./admission/queue-handshakes.ts";
import { ThreadAdmission } from "./admission/thread-admission.ts";
import type { App } from "./app.ts";
import type { Exchange } from "./exchange.ts";
import { normalizeHost } from "./framing.ts";
import { adapterOf } from "./hono-adapter.ts";
import { MAX_CONNECTIONS, MAX_HEADER_BYTES, MAX_HEADERS, WINDOW_BYTES } from "./limits.ts";
import { acceptListMethod, proveListMethod } from "./list-method.ts";
import { listen } from "./listen.ts";
import { acceptLongChains } from "./long-client-chains.ts";
import { respondToHalfClosed } from "./node-internals.ts";
import { drain, OpenConnections } from "./open-connections.ts";
import {
  noticeProxyHeader,
  noticeProxyHeaderBeforeTls,
  type ProxyProtocolRules,
  readProxyHeaders,
} from "./proxy-protocol.ts";
import { rejectConnect, rejectExpectation } from "./reject-connection.ts";
import { Http2Response, JoinedResponse } from "./responses.ts";
import { limitConnections, Rebalancing } from "./shared-port.ts";
import { secureContextOf, type TlsOptions } from "./tls-options.ts";
import { TurnQueue } from "./turn-queue.ts";
import { handleUpgrades, type UpgradeOptions, wantsWebSocket } from "./upgrade.ts";

export interface ListenerOptions {
  host: string;
  port: number;
  tls: TlsOptions | undefined;
  readHeaderTimeoutMs: number;
  readTimeoutMs: number;
  idleTimeoutMs: number;
  /** 0: no limit. */
  writeTimeoutMs?: number;
  webSockets?: UpgradeOptions;
  /** `undefined`: connections begin with TLS or HTTP. */
  proxyProtocol?: ProxyProtocolRules | undefined;
  /** Called once if a client sends a PROXY header although the protocol is off. */
  onProxyHeader?: () => void;
  /** Absent: the listener shares nothing with others, and never closes a connection to free memory. */
  admission?: ThreadAdmission;
  /** The limit of open connections. */
  maxConnections?: number;
  /** Their count, if the limit applies to several threads together. */
  openConnections?: Int32Array | undefined;
  /** Instead of host and port. */
  socketPath?: string;
  /** The port is not shared with other threads or processes. */
  isAlone?: boolean;
}

/** The default maximum of Linux. A client that finds the backlog full tries again only after a second. */
const BACKLOG = 4096;
/** Concurrent requests of one HTTP/2 connection. */
const MAX_STREAMS = 256;
/**
 * Memory for unread responses. Beyond it Node rejects requests and closes the connection, so it must fit the
 * largest secret on every stream.
 */
const MAX_SESSION_MIB = 2 * MAX_STREAMS;
/** A burst starts over several turns, so that timers, commits and pings from other nodes run in between. */
const PACE = { perTurn: 256, turnMs: 25, maxWaiting: 8192, monotonicMs: (): number => performance.now() };
/** Idle time before TCP keep-alive probes. Without them a vanished client would hold its stream forever. */
const KEEP_ALIVE_MS = 60_000;
/** How long a half-closed connection may stall while sending its last bytes. */
const LAST_BYTES_MS = 5000;
/** A slow request is noticed at most this long after its deadline. */
const MAX_CHECK_INTERVAL_MS = 1000;

type AnyServer = Server | Http2SecureServer;

export class Listener {
  readonly #server: AnyServer;
  readonly #options: ListenerOptions;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #connections: OpenConnections;
  readonly #rebalancing = new Rebalancing();
  #clientCa: Uint8Array | undefined;

  constructor(app: Pick<App, "fetch">, options: ListenerOptions) {
    this.#options = options;
    this.#server = makeServer(options);
    this.#clientCa = options.tls?.clientCa;
    if (options.tls?.requireClientCertificate)
      acceptLongChains(this.#server as Http2SecureServer, () => this.#clientCa);
    const { admission = new ThreadAdmission() } = options;
    if (options.webSockets) handleUpgrades(this.#server as Server, options.webSockets);
    if (options.admission) countClients(this.#server, admission, options.tls !== undefined);
    this.#attend(app, admission);
    this.#watchSessions();
    this.#endHalfClosed();
    this.#server.on("drop", () => admission.observer?.refused("connection", "limit"));
    acceptListMethod(this.#server as Server, MAX_HEADER_BYTES);
    const { proxyProtocol, readHeaderTimeoutMs, onProxyHeader } = options;
    const handshakes = { timeoutMs: readHeaderTimeoutMs, isProxied: proxyProtocol !== undefined };
    if (options.tls) queueHandshakes(this.#server, admission, handshakes);
    if (proxyProtocol) readProxyHeaders(this.#server, proxyProtocol, readHeaderTimeoutMs);
    else if (onProxyHeader && options.tls)
      noticeProxyHeaderBeforeTls(this.#server, onProxyHeader, readHeaderTimeoutMs);
    else if (onProxyHeader) noticeProxyHeader(this.#server, onProxyHeader);
    this.#server.on("connection", () => admission.noteAccepted());
    // Also tracks connections whose PROXY header has not arrived.
    this.#connections = new OpenConnections(this.#server);
    const { maxConnections = MAX_CONNECTIONS, openConnections = new Int32Array(1) } = options;
    limitConnections(this.#server, maxConnections, openConnections);
  }

  /** @returns the bound port. @throws the system's error if the address is in use */
  async listen(): Promise<number> {
    await proveListMethod();
    const { host, port, socketPath, isAlone = false } = this.#options;
    const place =
      socketPath === undefined
        ? { host, port, reusePort: !isAlone && (await canSharePorts()) }
        : { path: socketPath };
    return listen(this.#server, { ...place, backlog: BACKLOG });
  }

  /** Affects new connections only. @throws if certificate and key do not match; the old ones stay in use */
  setTls(tls: TlsOptions): void {
    if ("setSecureContext" in this.#server) this.#server.setSecureContext(secureContextOf(tls));
    this.#clientCa = tls.clientCa;
  }

  /** Further threads now share the port. */
  rebalance(): void {
    this.#rebalancing.begin([...this.#connections.sockets, ...this.#sessions]);
  }

  /** Finishes requests in flight and accepts no others. Connections still busy at the deadline are closed. */
  close(deadlineMs: number): Promise<void> {
    return drain(
      this.#server as Server,
      { connections: this.#connections, sessions: this.#sessions },
      deadlineMs,
    );
  }

  #attend(app: Pick<App, "fetch">, admission: ThreadAdmission): void {
    const server = this.#server as Server;
    const { writeTimeoutMs = 0 } = this.#options;
    const respond = adapterOf(app);
    const arrived = new TurnQueue({
      schedule: (turn) => admission.nextTurn(turn),
      take: respond,
      pace: PACE,
    });
    const begin = (exchange: Exchange): void => {
      const { headers, url = "" } = exchange.incoming;
      // The size of the first chunk can only be read now (read-body.ts).
      if (headers["transfer-encoding"] !== undefined || (arrived.isBehind && PROBE_TARGET.test(url)))
        respond(exchange);
      else arrived.add(exchange);
    };
    const attend = (incoming: IncomingMessage, outgoing: ServerResponse): void => {
      if (incoming.method === "OPTIONS" && incoming.url === "*") {
        respondToPing(outgoing);
        return;
      }
      normalizeHost(incoming);
      if (incoming.httpVersionMajor === 1 && !isHost(incoming.headers.host)) outgoing.shouldKeepAlive = false;
      this.#rebalancing.noteRequest(incoming, outgoing);
      if (!(outgoing instanceof JoinedResponse)) {
        begin({ incoming, outgoing });
        return;
      }
      outgoing.whenFirst(() => {
        // The client may have disconnected, so requests that it pipelined are not started.
        if (incoming.socket.readableEnded) incoming.socket.destroySoon();
        else begin({ incoming, outgoing });
      });
    };
    if (writeTimeoutMs > 0) server.on("request", (_, outgoing) => limitWriting(outgoing, writeTimeoutMs));
    server.on("request", attend);
    // The handler sends `100 Continue` when it needs the body.
    server.on("checkContinue", (incoming: IncomingMessage, outgoing: ServerResponse) => {
      server.emit("request", incoming, outgoing);
    });
    server.on("checkExpectation", rejectExpectation);
    server.on("connect", (incoming, place) => rejectConnect(incoming, place as never));
  }

  #watchSessions(): void {
    this.#server.on("session", (session: ServerHttp2Session) => {
      this.#sessions.add(session);
      session.setLocalWindowSize(WINDOW_BYTES);
      session.once("close", () => this.#sessions.delete(session));
      // Requests in flight are finished first.
      session.setTimeout(this.#options.idleTimeoutMs, () => session.close());
    });
  }

  /** A half-closed client may still be reading, or be gone. Over TLS, Node does not notice a reset either. */
  #endHalfClosed(): void {
    const server = this.#server as Server;
    const timeoutMs = Math.min(LAST_BYTES_MS, this.#options.idleTimeoutMs);
    const limit = (socket: Socket): void => {
      socket.once("end", () => socket.setTimeout(timeoutMs, () => socket.destroy()));
    };
    respondToHalfClosed(server);
    server.on("secureConnection", (socket: TLSSocket) => {
      // An HTTP/2 session closes as a whole.
      socket.allowHalfOpen = socket.alpnProtocol !== "h2";
      limit(socket);
    });
    if (!this.#options.tls) server.on("connection", limit);
  }
}

function makeServer(options: ListenerOptions): AnyServer {
  const { readHeaderTimeoutMs, readTimeoutMs, idleTimeoutMs, tls, webSockets } = options;
  const http1: ServerOptions = {
    maxHeaderSize: MAX_HEADER_BYTES,
    // Node throws if the headers have more time than the whole request.
    headersTimeout: Math.min(readHeaderTimeoutMs, readTimeoutMs),
    requestTimeout: readTimeoutMs,
    keepAliveTimeout: idleTimeoutMs,
    connectionsCheckingInterval: Math.min(MAX_CHECK_INTERVAL_MS, Math.ceil(readHeaderTimeoutMs / 4)),
    // The app rejects a missing Host itself, with a JSON error.
    requireHostHeader: false,
    // Command-line options cannot weaken this.
    httpValidation: "strict",
    optimizeEmptyRequests: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_MS,
    ServerResponse: JoinedResponse,
    shouldUpgradeCallback: (incoming: IncomingMessage) =>
      webSockets !== undefined && wantsWebSocket(incoming, webSockets),
  } as ServerOptions;
  const server = tls
    ? createSecureServer({
        ...http2OptionsOf(tls),
        ...http1,
        handshakeTimeout: readHeaderTimeoutMs,
        http1Options: http1,
      } as SecureServerOptions)
    : createServer(http1);
  // Node would drop further headers silently. The app counts and rejects them.
  (server as Server).maxHeadersCount = 0;
  return server;
}

function http2OptionsOf(tls: TlsOptions): SecureServerOptions {
  return {
    ...secureContextOf(tls),
    allowHTTP1: true,
    Http2ServerResponse: Http2Response,
    // Otherwise the first response waits 40 ms for the client to acknowledge TLS 1.3 session tickets.
    noDelay: true,
    requestCert: tls.requestClientCertificate,
    rejectUnauthorized: tls.requireClientCertificate,
    maxSessionMemory: MAX_SESSION_MIB,
    // Above MAX_HEADERS, so that the app rejects first.
    maxHeaderListPairs: MAX_HEADERS * 16,
    settings: {
      maxConcurrentStreams: MAX_STREAMS,
      maxHeaderListSize: MAX_HEADER_BYTES,
      initialWindowSize: WINDOW_BYTES,
      enablePush: false,
    },
  };
}

const HOST = /^(?:[A-Za-z0-9._-]*|\[[0-9A-Fa-f:.]+\])(?::\d{1,5})?$/;

/** An invalid Host is rejected and the connection closed: the rest may be a smuggled request. */
function isHost(host: string | undefined): boolean {
  return host === undefined || HOST.test(host);
}

/** `OPTIONS *` asks whether the server is there (RFC 9110 §9.3.7), as load balancers do. */
function respondToPing(outgoing: ServerResponse): void {
  outgoing.writeHead(200, { "Content-Length": 0 });
  outgoing.end();
}

function limitWriting(outgoing: ServerResponse, timeoutMs: number): void {
  const deadline = setTimeout(() => outgoing.destroy(), timeoutMs);
  outgoing.once("close", () => clearTimeout(deadline));
}

// The outbound connections of one mount: pooled HTTP with limits on time, queueing and response size.

import { isIP, Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { NodeTransport } from "#lib/client/node-transport.ts";
import { proxyFor } from "#lib/client/proxy.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { readBody } from "#lib/client/response.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { TransportError, type WireRequest, type WireResponse } from "#lib/client/transport.ts";
import { RUNNING_PER_MOUNT } from "#lib/queues/admission-queue.ts";
import { HandlerQueue, type WaitOptions } from "#lib/queues/handler-queue.ts";
import { QueueHost } from "#lib/queues/queue-host.ts";
import {
  type ClientIdentity,
  type ClusterPlace,
  type DatagramExchange,
  type Directory,
  type DirectoryServer,
  type DriverSocket,
  type Egress,
  EgressError,
  type EgressExchangeRequest,
  type EgressExchangeResponse,
  type EgressFailure,
  type EgressRequest,
  type EgressResponse,
  type HostProof,
  type OwnClusterAccess,
  type ProofRules,
  type SocketPlace,
} from "#sdk/logical/egress.ts";
import { exchangeDatagrams } from "./datagrams.ts";
import { type ProofPorts, readProof } from "./host-proof.ts";
import { publicLookup, requirePublicName } from "./named-by-responses.ts";
import { ownClusterAccess, type PodOptions, readPodFile } from "./own-cluster.ts";

/**
 * Opens a socket for a driver. A driver never chooses the address: a server's response, an environment
 * variable or a package default could redirect it, and a password with it.
 */
function openDriverSocket(place: SocketPlace): Socket {
  const socket = new PlacedSocket(place);
  if ("path" in place || !place.tls) return socket;
  const { tls } = place;
  const host = tls.certifiedName || place.host;
  const secured = connectTls({
    socket,
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ...(tls.caPem && trustOnly(tls.caPem)),
    ...(tls.identity && { cert: cleanPem(tls.identity.certificatePem), key: cleanPem(tls.identity.keyPem) }),
    rejectUnauthorized: !tls.isUnverified,
  });
  // Node also reports a lost connection on the inner socket, which has no other listener.
  socket.on("error", (error) => secured.destroy(error));
  return secured;
}

class PlacedSocket extends Socket {
  constructor(place: SocketPlace) {
    super();
    super.connect("path" in place ? { path: place.path } : { host: place.host, port: place.port });
    this.setNoDelay(true);
  }

  override connect(): this {
    return this;
  }
}

const TIMEOUT_MS = 10_000;
/** Local services respond immediately, or do not exist. */
const NEARBY_TIMEOUT_MS = 1000;
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
const IDLE_MS = 30_000;
const MAX_REDIRECTS = 3;
/** Some providers' firewalls block requests without it. */
const USER_AGENT = `Coffer/${COFFER_VERSION}`;
/** A mount's certificates rarely change, so older pools are evicted. */
const MAX_POOLS = 4;
/** A burst of optional calls must not cost a TLS handshake each. */
const MAX_OPTIONAL_CALLS = 16;
const NO_PROXY: ProxySettings = {};

export interface MountEgressOptions extends PodOptions {
  readonly proxy?: ProxySettings;
  readonly timeoutMs?: number;
  readonly host?: QueueHost | undefined;
  /** Concurrent calls to one server. Renewals address another mount than logins, so they have their own. */
  readonly maxCalls?: (() => number) | undefined;
  /** Ports of ACME challenges; default 80 and 443. */
  readonly proofPorts?: ProofPorts;
}

interface PoolOptions {
  readonly caPem: string;
  readonly identity: ClientIdentity | undefined;
  readonly certifiedName: string;
  readonly isUnverified: boolean;
  readonly proxy: ProxySettings;
  /** Connections to internal addresses are denied. */
  readonly isForPublicHosts: boolean;
}

export class MountEgress implements Egress {
  readonly #options: MountEgressOptions;
  readonly #proxy: ProxySettings;
  /** By the hosts that they reach and the authorities that they trust. */
  readonly #pools = new Map<string, NodeTransport>();
  /** With the function that releases each. */
  readonly #sockets = new Map<Socket, () => void>();
  readonly #queues: { required?: HandlerQueue; optional?: HandlerQueue } = {};
  #isClosed = false;

  constructor(options: MountEgressOptions = {}) {
    this.#options = options;
    this.#proxy = options.proxy ?? NO_PROXY;
  }

  async request({ body, ...request }: EgressRequest): Promise<EgressResponse> {
    const response = await this.exchange({ ...request, ...(body !== undefined && { body: utf8(body) }) });
    const {
      status,
      bytes,
      headers: { "retry-after": retryAfter },
    } = response;
    const contentType = contentTypeOf(response);
    return {
      status,
      text: utf8Text(bytes),
      contentType,
      ...(retryAfter && { retryAfter: String(retryAfter) }),
    };
  }

  exchange(request: EgressExchangeRequest): Promise<EgressExchangeResponse> {
    const usualMs = request.isNearby ? NEARBY_TIMEOUT_MS : (this.#options.timeoutMs ?? TIMEOUT_MS);
    const { timeoutMs = usualMs } = request;
    const place = URL.parse(request.url)?.origin ?? "the address";
    const { waitSignal, signal } = request;
    const wait = {
      server: place,
      maxWaitMs: timeoutMs,
      signal: waitSignal ?? signal,
      isOptional: !!waitSignal,
    };
    return this.#inTurn(wait, async () => {
      const timeout = AbortSignal.timeout(timeoutMs);
      const { signal: caller, connectTimeoutMs } = request;
      const connecting = connectTimeoutMs === undefined ? undefined : connectLimit(connectTimeoutMs);
      const limits = [timeout, caller, connecting?.signal].filter((one) => one !== undefined);
      try {
        return await this.#follow(request, {
          ...connecting,
          signal: limits.length > 1 ? AbortSignal.any(limits) : timeout,
        });
      } catch (error) {
        if (caller?.aborted) throw new EgressError("given up", `the request to ${place} was aborted`);
        if (!limits.some(({ aborted }) => aborted)) throw egressErrorOf(error, place);
        const waitedMs = timeout.aborted ? timeoutMs : (connectTimeoutMs ?? 0);
        throw new EgressError("timed out", `${place} did not respond within ${waitedMs / 1000} s`);
      }
    });
  }

  withDirectory<T>(server: DirectoryServer, work: (directory: Directory) => Promise<T>): Promise<T> {
    return this.#inTurn({ server: server.url, maxWaitMs: TIMEOUT_MS }, async () => {
      // Loaded on first use, since few servers need LDAP.
      const { withDirectory } = await import("./directory.ts");
      return await withDirectory(server, work);
    });
  }

  exchangeDatagrams(exchange: DatagramExchange): Promise<Uint8Array> {
    return this.#inTurn({ maxWaitMs: TIMEOUT_MS }, () => exchangeDatagrams(exchange));
  }

  openSocket(place: SocketPlace, release?: () => void): DriverSocket {
    const socket = openDriverSocket(place);
    this.#sockets.set(socket, release ?? (() => socket.destroy()));
    if (this.#isClosed) release?.();
    socket.once("close", () => this.#sockets.delete(socket));
    return socket;
  }

  readProof(proof: HostProof, rules: ProofRules): Promise<readonly Uint8Array[]> {
    return this.#inTurn({}, () => readProof(proof, rules, this.#options.proofPorts));
  }

  readPodCa(): Promise<string | undefined> {
    return readPodFile(this.#options, "ca.crt");
  }

  ownClusterAccess(place: ClusterPlace): Promise<OwnClusterAccess | undefined> {
    return ownClusterAccess(this.#options, place);
  }

  close(): void {
    this.#isClosed = true;
    for (const pool of this.#pools.values()) pool.closeIdle();
    this.#pools.clear();
    for (const release of this.#sockets.values()) release();
  }

  /** @throws EgressError "busy" without starting the call, and what `call` throws */
  async #inTurn<T>(wait: WaitOptions & { isOptional?: boolean }, call: () => Promise<T>): Promise<T> {
    const { host, maxCalls = RUNNING_PER_MOUNT } = this.#options;
    const [kind, running] = wait.isOptional
      ? (["optional", MAX_OPTIONAL_CALLS] as const)
      : (["required", maxCalls] as const);
    this.#queues[kind] ??= new HandlerQueue(host ?? new QueueHost(), "outbound", running);
    let hasStarted = false;
    try {
      return await this.#queues[kind].run(() => {
        hasStarted = true;
        return call();
      }, wait);
    } catch (error) {
      throw hasStarted ? error : new EgressError("busy", (error as Error).message, { cause: error });
    }
  }

  async #follow(request: EgressExchangeRequest, limit: Limit): Promise<EgressExchangeResponse> {
    let url = request.url;
    const { namedBy = request.url } = request;
    for (let redirects = 0; ; redirects++) {
      const response = await this.#send({ ...request, url, namedBy }, limit);
      const { location } = response.headers;
      if (response.status < 300 || response.status >= 400 || typeof location !== "string") {
        const { method, maxResponseBytes = MAX_RESPONSE_BYTES } = request;
        const bytes = await readBody(response, maxResponseBytes, { method, url });
        return { status: response.status, headers: response.headers, bytes };
      }
      response.body.destroy();
      url = redirectTarget(request, url, location);
      if (redirects === MAX_REDIRECTS) {
        throw new EgressError("redirected", `${new URL(url).origin} redirects too many times`);
      }
    }
  }

  #send(request: EgressExchangeRequest, limit: Limit): Promise<WireResponse> {
    const { origin, pathname, search, hostname } = new URL(request.url);
    const address = parseServerAddress(origin);
    const isElsewhere = isOnAnotherHost(hostname, request.namedBy);
    if (isElsewhere) requirePublicName(request.url, request.namedBy);
    const proxy = request.isNearby ? NO_PROXY : this.#proxy;
    // Through a proxy only the proxy's own name is resolved here.
    const isForPublicHosts = isElsewhere && proxyFor(address, proxy) === undefined;
    const { caPem = "", identity, certifiedName = "", isUnverified = false } = request;
    const trust = { caPem, identity, certifiedName, isUnverified };
    return this.#poolFor({ ...trust, proxy, isForPublicHosts }).send({
      method: request.method,
      address,
      target: pathname + search,
      headers: Object.entries({ "user-agent": USER_AGENT, ...request.headers }),
      body: request.body,
      ...limit,
    });
  }

  #poolFor(options: PoolOptions): NodeTransport {
    const { caPem, identity, certifiedName, isUnverified, proxy, isForPublicHosts } = options;
    const { certificatePem = "", keyPem = "" } = identity ?? {};
    const place = `${isForPublicHosts ? "public" : "any"} ${proxy === NO_PROXY ? "direct" : ""}`;
    const key = [place, certifiedName, isUnverified, caPem, certificatePem, keyPem].join(" ");
    const known = this.#pools.get(key);
    if (known) return known;
    const pool = new NodeTransport({
      tls: {
        ...(caPem !== "" && { caBytes: utf8(caPem) }),
        ...(certifiedName !== "" && { serverName: certifiedName }),
        skipVerify: isUnverified,
        ...(identity && { certificateBytes: utf8(certificatePem), keyBytes: utf8(keyPem) }),
      },
      proxy,
      // The queue limits them. A wait inside the pool would count toward the call's timeout.
      connections: { limit: Number.POSITIVE_INFINITY, idleMs: IDLE_MS },
      ...(isForPublicHosts && { lookup: publicLookup }),
    });
    // A request that began before its mount was closed still completes; its connection is not kept long.
    if (this.#isClosed) return pool;
    this.#pools.set(key, pool);
    const [oldest] = this.#pools;
    if (this.#pools.size > MAX_POOLS && oldest) {
      this.#pools.delete(oldest[0]);
      oldest[1].closeIdle();
    }
    return pool;
  }
}

type Limit = Pick<WireRequest, "signal" | "isWanted">;

/** Aborts a request that has no connection in time. */
function connectLimit(ms: number): Limit {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), ms).unref();
  const isWanted = (): boolean => {
    clearTimeout(timer);
    return true;
  };
  return { signal: controller.signal, isWanted };
}

function isOnAnotherHost(hostname: string, namedBy: string | undefined): boolean {
  return namedBy !== undefined && (namedBy === "" || new URL(namedBy).hostname !== hostname);
}

/** A response must not send credentials to another server, or turn off TLS. @throws EgressError */
function redirectTarget({ method, isPublic }: EgressExchangeRequest, from: string, location: string): string {
  const { origin, protocol } = new URL(from);
  const target = URL.canParse(location, from) ? new URL(location, from) : undefined;
  if (method === "GET" && target?.origin === origin) return target.href;
  if (method === "GET" && isPublic && target && [protocol, "https:"].includes(target.protocol))
    return target.href;
  const place = target?.origin ?? "nowhere";
  throw new EgressError(
    "redirected",
    `${origin} redirects to ${place}: set the correct address in the configuration`,
  );
}

function contentTypeOf({ headers }: EgressExchangeResponse): string {
  const [type = ""] = [headers["content-type"] ?? ""].flat();
  return (type.split(";")[0] ?? "").trim().toLowerCase();
}

function egressErrorOf(error: unknown, place: string): EgressError {
  if (error instanceof EgressError) return error;
  if (!(error instanceof TransportError)) {
    return new EgressError("unreachable", `${place} cannot be used: ${(error as Error).message}`, {
      cause: error,
    });
  }
  return new EgressError(failureOf(error), `${place}: ${error.reason}`, { cause: error });
}

function failureOf({ code, reason, delivery, cause }: TransportError): EgressFailure {
  if (cause instanceof EgressError) return cause.failure;
  if (code === "TOO_LARGE" || code.startsWith("HPE_")) return "unusable answer";
  if (reason.startsWith("x509: ") || reason.startsWith("failed to set up TLS")) return "untrusted";
  return delivery === "not-sent" ? "unreachable" : "unusable answer";
}

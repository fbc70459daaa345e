// Upstream connections. Each client has its own, so that it cannot affect those of others.
import { isIP, type LookupFunction } from "node:net";
import type { Duplex } from "node:stream";
import { checkedLookup, isPrivateAddress } from "#integrations/egress/named-by-responses.ts";
import { addressList, includesAddress } from "#lib/address/cidr.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { NodeTransport } from "#lib/client/node-transport.ts";
import { proxyFor } from "#lib/client/proxy.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import type { ServerAddress } from "#lib/client/server-address.ts";
import { systemAuthorities, type TlsSettings } from "#lib/client/tls-settings.ts";
import { TransportError, type WireRequest, type WireResponse } from "#lib/client/transport.ts";
import { BrokerRejection } from "../broker-rejection.ts";
import { dial, dialThrough, type Target } from "./dial.ts";
import { GrpcTransport } from "./grpc-transport.ts";

export interface OriginOptions {
  /** PEM; trusted in addition to the system's CAs. */
  readonly furtherCa: string;
  /** An upstream proxy, as in many corporate networks. */
  readonly proxy: ProxySettings;
}

/** Selects the connection pool, and the private networks that it may reach. */
export interface Owner {
  readonly name: string;
  readonly networks: readonly string[];
}

interface Pool {
  readonly direct: NodeTransport;
  readonly proxied: NodeTransport;
  readonly grpc: GrpcTransport;
}

const MAX_POOLS = 256;
/** Per client and host. Further requests wait. */
const CONNECTIONS = { limit: 256, idleMs: 30_000 };
const READS = new Set(["GET", "HEAD"]);

export class Origins {
  readonly #proxy: ProxySettings;
  #furtherCa = "";
  #tls: TlsSettings = {};
  readonly #pools = new Map<string, Pool>();
  /** Closes tunnels and gRPC connections, which would keep the process alive if their host stalls. */
  readonly #closing = new AbortController();

  constructor({ furtherCa, proxy }: OriginOptions) {
    this.#proxy = proxy;
    this.trust(furtherCa);
  }

  /** Replaces the additional CAs for later requests. Requests in progress still complete. */
  trust(furtherCa: string): void {
    if (furtherCa === this.#furtherCa) return;
    this.#furtherCa = furtherCa;
    this.#tls = furtherCa === "" ? {} : { caBytes: utf8([...systemAuthorities(), furtherCa].join("\n")) };
    for (const pool of this.#pools.values())
      for (const transport of Object.values(pool)) transport.closeIdle();
    this.#pools.clear();
  }

  /** @throws TransportError, BrokerRejection for an address that may not be reached */
  async send(request: WireRequest, owner: Owner, isGrpc: boolean): Promise<WireResponse> {
    const { address } = request;
    accessTo(owner.networks).require(address.host);
    const { direct, proxied, grpc } = this.#poolOf(owner);
    if (isGrpc) return await grpc.send(request);
    // An upstream proxy resolves the host's name; only its own is resolved here.
    const transport = this.#proxyFor(address) === undefined ? direct : proxied;
    return await transport.send(request).catch((error: unknown) => {
      // The host may have just closed an idle connection, which a direct client would have noticed.
      const isClosed = error instanceof TransportError && error.code === "ECONNRESET";
      if (isClosed && request.body === undefined && READS.has(request.method)) return transport.send(request);
      throw error;
    });
  }

  /** Opens a raw tunnel. @throws BrokerRejection */
  async dial(target: Target, networks: readonly string[]): Promise<Duplex> {
    const access = accessTo(networks);
    access.require(target.host);
    const address: ServerAddress = { ...target, scheme: "https", socketPath: undefined, basePath: "" };
    const proxy = this.#proxyFor(address);
    const { signal } = this.#closing;
    return proxy === undefined
      ? await dial(target, access.lookup, signal)
      : await dialThrough({ url: proxy, signal }, target);
  }

  close(): void {
    for (const pool of this.#pools.values()) for (const transport of Object.values(pool)) transport.close();
    this.#pools.clear();
    this.#closing.abort();
  }

  /** @throws BrokerRejection */
  #proxyFor(address: ServerAddress): string | undefined {
    try {
      return proxyFor(address, this.#proxy);
    } catch (error) {
      throw new BrokerRejection(502, `cannot use the upstream proxy: ${(error as Error).message}`);
    }
  }

  #poolOf(owner: Owner): Pool {
    const key = [owner.name, ...owner.networks].join(" ");
    const pool = this.#pools.get(key) ?? this.#newPool(owner.networks);
    // The least recently used pool is evicted first. Its requests still complete.
    this.#pools.delete(key);
    this.#pools.set(key, pool);
    const [oldest] = this.#pools;
    if (this.#pools.size > MAX_POOLS && oldest) {
      this.#pools.delete(oldest[0]);
      for (const transport of Object.values(oldest[1])) transport.closeIdle();
    }
    return pool;
  }

  #newPool(networks: readonly string[]): Pool {
    const tls = this.#tls;
    const { lookup } = accessTo(networks);
    return {
      direct: new NodeTransport({ tls, connections: CONNECTIONS, lookup }),
      proxied: new NodeTransport({ tls, connections: CONNECTIONS, proxy: this.#proxy }),
      grpc: new GrpcTransport({
        tls,
        idleMs: CONNECTIONS.idleMs,
        dial: (target) => this.dial(target, networks),
      }),
    };
  }
}

/**
 * The addresses that the proxy may dial. Without this check, a client could reach the proxy's local services,
 * cloud metadata service and private network.
 */
interface NetworkAccess {
  readonly lookup: LookupFunction;
  /** Names are checked when they are resolved, addresses here. @throws BrokerRejection */
  require(host: string): void;
}

/** @param networks the private ones that may be reached */
function accessTo(networks: readonly string[]): NetworkAccess {
  const named = addressList(networks);
  const mayReach = (address: string): boolean =>
    !isPrivateAddress(address) || includesAddress(named, address);
  const rejection = (host: string) =>
    new BrokerRejection(
      403,
      `${host} resolves to a private, loopback or link-local address: add its network to the service's allowed_addresses`,
    );
  return {
    lookup: checkedLookup(mayReach, rejection),
    require(host) {
      if (isIP(host) !== 0 && !mayReach(host)) throw rejection(host);
    },
  };
}

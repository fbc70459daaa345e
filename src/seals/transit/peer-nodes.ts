// Clients for the peer's addresses. A request goes to the node that last responded, then to the others.
import { hasProxy } from "#lib/client/proxy.ts";
import { type ProxySettings, proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { ApiError } from "#lib/client/response.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { TransportError } from "#lib/client/transport.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import type { TransitSettings } from "./transit-settings.ts";

/** Deadline of a call to one address, redirects included. */
const TIMEOUT_MS = 10_000;
/** Far above any response of a transit engine to one small item. */
const MAX_RESPONSE_BYTES = 64 * 1024;

export class LaggingPeerError extends Error {
  constructor() {
    super("the peer's node has no leader, and lacks the key's latest version");
  }
}

export class PeerNodes {
  #clients: readonly VaultClient[];
  readonly #proxied: readonly VaultClient[];
  #isClosed = false;

  constructor(
    { address: first, otherAddresses = [], namespace, tls }: TransitSettings,
    proxy: ProxySettings = proxyOfEnvironment(process.env),
  ) {
    const options = {
      namespace,
      tls,
      timeoutMs: TIMEOUT_MS,
      retries: 0,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    };
    const addresses = [first, ...otherAddresses];
    // Without TLS, the proxy would see the token and the keys.
    const secure = { ...proxy, http: undefined };
    this.#proxied = addresses
      .filter((address) => hasProxy(parseServerAddress(address), secure))
      .map((address) => new VaultClient({ ...options, address, proxy: secure }));
    // `NO_PROXY` may lack a peer that is reachable directly.
    const direct = addresses.map((address) => new VaultClient({ ...options, address }));
    this.#clients = [...direct, ...this.#proxied];
  }

  /** @throws a node's rejection, which the others would repeat; AggregateError if several are unavailable */
  async call<T>(request: (client: VaultClient) => Promise<T>): Promise<T> {
    const failures: unknown[] = [];
    for (const client of this.#clients) {
      try {
        return await request(client);
      } catch (error) {
        // A rejection may be the proxy's own, which must not keep later requests from the direct route.
        if (isUnavailable(error) || this.#proxied.includes(client))
          this.#clients = [...this.#clients.filter((other) => other !== client), client];
        if (this.#isClosed || !isUnavailable(error)) throw error;
        failures.push(error);
      }
    }
    throw failures.length === 1 ? failures[0] : new AggregateError(failures);
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#clients) client.close();
  }
}

/** A node that serves stale reads may lack a new key or key version that the others have. */
export function isUnavailable(error: unknown): boolean {
  return (
    error instanceof LaggingPeerError ||
    error instanceof TransportError ||
    (error instanceof ApiError && (error.isTemporary || error.isStale))
  );
}

// Chooses between a direct connection and the environment's proxy when a store opens. `NO_PROXY` may lack a
// store that is reachable directly, and the cluster must not depend on a proxy that it does not need.
import { hasProxy } from "#lib/client/proxy.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { StoreAccess } from "./store-settings.ts";

/** The choice lasts until the store closes: trying a blocked route later would cost the leader its lease. */
export async function throughProxy<Store>(
  urls: string | readonly string[],
  { proxy, warn }: Pick<StoreAccess, "proxy" | "warn">,
  open: (proxy: ProxySettings | undefined) => Promise<Store>,
): Promise<Store> {
  const proxied = [urls].flat().find((url) => hasProxy(parseServerAddress(url), proxy));
  if (proxied === undefined) return open(undefined);
  try {
    const store = await open(undefined);
    const { host } = parseServerAddress(proxied);
    warn(`connecting directly, although a proxy is set: add ${host} to NO_PROXY, or block the direct route`);
    return store;
  } catch (direct) {
    return await open(proxy).catch((error: Error) => {
      throw bothFailed(error, direct as Error);
    });
  }
}

function bothFailed(proxied: Error, direct: Error): Error {
  if (proxied.message === direct.message) return direct;
  // The code tells the caller whether to try again.
  const code = [direct, proxied].find((error) => error instanceof TransportError)?.code;
  const message = `through the proxy: ${proxied.message}; directly: ${direct.message}`;
  return Object.assign(new Error(message, { cause: proxied }), { code });
}

// Chooses between a direct connection and the environment's proxy when a store opens. `NO_PROXY` may lack a
// store that is reachable directly, and the cluster must not depend on a proxy that it does not need.
import { hasProxy } from "#lib/client/proxy.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { StoreAccess } from "./store-settings.ts";

/** The choice lasts until the store closes: trying a blocked route later would cost the leader its lease. */
export async function throughProxy<Store extends { close(): Promise<void> }>(
  urls: string | readonly string[],
  { proxy, warn }: Pick<StoreAccess, "proxy" | "warn">,
  open: (proxy: ProxySettings | undefined) => Promise<Store>,
): Promise<Store> {
  // Without TLS, the proxy would see the store's credentials whenever the store is down.
  const secure = { ...proxy, http: undefined };
  const url = [urls].flat().find((one) => hasProxy(parseServerAddress(one), secure));
  if (url === undefined) return open(undefined);
  const { host } = parseServerAddress(url);
  const openDirectly = async (): Promise<Store> => {
    const store = await open(undefined);
    warn(`connecting directly, although a proxy is set: add ${host} to NO_PROXY, or block the direct route`);
    return store;
  };
  return openDirectly().catch(async (direct: Error) => {
    const proxied = await open(secure).catch((error: Error) => {
      throw bothFailed(error, direct);
    });
    // The store may just have started. Only a failure while it is up shows that the proxy is needed.
    const store = await openDirectly().catch(() => undefined);
    if (store === undefined) return proxied;
    await proxied.close();
    return store;
  });
}

function bothFailed(proxied: Error, direct: Error): Error {
  if (proxied.message === direct.message) return direct;
  // The code tells the caller whether to try again.
  const code = [direct, proxied].find((error) => error instanceof TransportError)?.code;
  const message = `through the proxy: ${proxied.message}; directly: ${direct.message}`;
  return Object.assign(new Error(message, { cause: proxied }), { code });
}

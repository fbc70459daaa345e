// Chooses between the environment's proxy and a direct connection when a cloud store opens. Earlier releases
// ignored the proxy, so `NO_PROXY` may lack a private endpoint that only a direct connection can use.
import { proxyFor } from "#lib/client/proxy.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { StoreAccess } from "./store-settings.ts";

/** The choice lasts until the store closes: trying a blocked route later would cost the leader its lease. */
export async function throughProxy<Store>(
  url: string,
  { proxy, warn }: Pick<StoreAccess, "proxy" | "warn">,
  open: (proxy: ProxySettings | undefined) => Promise<Store>,
): Promise<Store> {
  const address = parseServerAddress(url);
  let failure: Error;
  try {
    if (proxyFor(address, proxy) === undefined) return open(undefined);
    return await open(proxy);
  } catch (error) {
    failure = error as Error;
  }
  const store = await open(undefined).catch((direct: Error) => {
    throw bothFailed(failure, direct);
  });
  warn(
    `connecting directly, because the proxy failed: repair it, or add ${address.host} to NO_PROXY (${failure.message})`,
  );
  return store;
}

function bothFailed(proxied: Error, direct: Error): Error {
  if (proxied.message === direct.message) return direct;
  // The code tells the caller whether to try again.
  const code = [direct, proxied].find((error) => error instanceof TransportError)?.code;
  const message = `through the proxy: ${proxied.message}; directly: ${direct.message}`;
  return Object.assign(new Error(message, { cause: proxied }), { code });
}

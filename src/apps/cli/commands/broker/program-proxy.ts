// The proxy of one program, on loopback: one of its own, or a door to one that others share.
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import type { Environment } from "#apps/broker/program/program-environment.ts";
import { Relay } from "#apps/broker/program/relay.ts";
import { isOfSameUser } from "#apps/broker/program/same-user.ts";
import type { Logger } from "#lib/base/logger.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";

export interface ProgramProxyOptions {
  readonly environment: Environment;
  /** Of the program. */
  readonly token: string;
  /** PEM, or "": authorities besides the system's. */
  readonly furtherCa: string;
  readonly logger: Logger;
}

/** @param address of the shared one. @returns the port. @throws CliError */
export async function reachSharedProxy(
  stack: AsyncDisposableStack,
  address: string,
  { token, furtherCa, logger }: ProgramProxyOptions,
): Promise<number> {
  const url = URL.parse(address.includes("://") ? address : `http://${address}`);
  if (url === null)
    throw new CliError(`Invalid proxy address "${address}": expected a URL such as http://host:8300`);
  url.username = token;
  const relay = await Relay.start({
    proxy: { url: url.href, ca: furtherCa || undefined },
    admits: isOfSameUser,
    onRejected: (reason) => logger.warn("cannot use the proxy", { reason }),
  });
  return stack.use(relay).port;
}

/** @param cluster where the engine is, and a client with the proxy's own token. @returns the port */
export async function startOwnProxy(
  stack: AsyncDisposableStack,
  { client, mount }: { readonly client: VaultClient; readonly mount: string },
  { environment, token, furtherCa, logger }: ProgramProxyOptions,
): Promise<number> {
  const cluster = new VaultCluster({ client: () => client, mount });
  const origins = new Origins({ furtherCa, proxy: proxyOfEnvironment(environment) });
  stack.defer(() => origins.close());
  const proxy = new BrokerProxy({
    host: "127.0.0.1",
    port: 0,
    cluster,
    origins,
    // The program reaches them without the proxy too.
    otherHosts: "all",
    logger,
    token,
    admits: isOfSameUser,
  });
  const port = await proxy.listen();
  stack.defer(() => proxy.close());
  return port;
}

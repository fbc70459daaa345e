// An existing cluster as the target of `chaos`.
import { labelOf } from "#apps/chaos/cluster-watch.ts";
import { parseFaultCommand } from "#apps/chaos/faults/fault-command.ts";
import { commandFault, remoteDriver, stepDown } from "#apps/chaos/faults/remote-faults.ts";
import type { Endpoint } from "#apps/chaos/requester.ts";
import type { Target } from "#apps/chaos/target.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { setting } from "#lib/client/environment.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";
import type { ChaosCall, Settings } from "./chaos-settings.ts";

export const DEFAULT_DURATION_MS = 60_000;

/** Sends no request. */
export async function remoteTarget(call: ChaosCall, settings: Settings): Promise<Target> {
  const { flags, shared, terminal } = call;
  const { durationMs = DEFAULT_DURATION_MS, intervalMs } = settings;
  const command = flags["fault-command"];
  const builtIn = flags.fault.length > 0 ? stepDown : undefined;
  const fault = command === undefined ? builtIn : commandFault(parseFaultCommand(command));
  const namespace = withoutSlashes(shared.namespace ?? setting(terminal.environment, "NAMESPACE") ?? "");
  return {
    endpoints: endpointsOf(await call.preflightClient(), flags.addresses),
    // Requests accept "root" for the root namespace, but policy paths do not.
    namespace: namespace.replace(/^root(\/|$)/, ""),
    driver: remoteDriver({ durationMs, intervalMs, fault }),
    labelOf,
    [Symbol.asyncDispose]: async () => undefined,
  };
}

function endpointsOf(base: VaultClient, addresses: readonly string[]): Endpoint[] {
  try {
    const clients = addresses.length > 0 ? addresses.map((address) => base.with({ address })) : [base];
    const labels = clients.map(({ origin }) => labelOf(origin));
    const areDistinct = new Set(labels).size === labels.length;
    return clients.map((client) => ({ name: areDistinct ? labelOf(client.origin) : client.origin, client }));
  } catch (error) {
    throw new CliError(`-addresses: ${(error as Error).message}`, 1, error);
  }
}

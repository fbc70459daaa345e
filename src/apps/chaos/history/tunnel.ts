// A tunnel such as `kubectl port-forward` exits with its pod. Its refusals say nothing about the cluster.
import type { LeaderChange } from "../cluster-watch.ts";
import type { Call } from "./run-history.ts";

const LOOPBACK = /^(?:localhost|127\.[\d.]+|\[::1\])(?::\d+)?$/;

/** The run's only address, if it is on this machine and no leader was. */
export function tunnelAmong(
  addresses: readonly string[],
  leaders: readonly LeaderChange[],
): string | undefined {
  const [address = ""] = addresses;
  const isRemote = leaders.length > 0 && leaders.every(({ leader }) => !LOOPBACK.test(leader));
  return addresses.length === 1 && LOOPBACK.test(address) && isRemote ? address : undefined;
}

/** Whether no connection could be opened. */
export function isUnsent(call: Call | undefined): boolean {
  return call?.outcome === "not executed" && call.status === 0;
}

// The ports on which this node lets a KMIP mount listen.
import type { PortRange } from "#config/kmip-ports.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { parseHostPort } from "#lib/address/host-port.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";

/** Whether `kmip_namespace_ports` lets the mount listen there. It does not limit the root namespace. */
export function mayListen(
  ports: readonly PortRange[],
  { namespacePath }: MountEntry,
  address: string,
): boolean {
  const place = parseHostPort(address);
  if (!namespacePath || typeof place === "string") return true;
  return ports.some(([first, last]) => first <= place.port && place.port <= last);
}

export type NodePorts = Pick<RequestThreadData, "listeners" | "addresses" | "kmipNamespacePorts">;

/** Why this node does not let the mount listen there. */
export function listenProblem(node: NodePorts, entry: MountEntry, address: string): string | undefined {
  const place = parseHostPort(address);
  const { listen, listenForwarding } = node.addresses;
  const own = [...node.listeners.map((one) => one.address), listen, listenForwarding];
  // A mount that shared one of these ports would receive the server's connections.
  if (typeof place !== "string" && own.some(({ port }) => port === place.port))
    return "the server itself uses this port";
  return mayListen(node.kmipNamespacePorts, entry, address)
    ? undefined
    : "kmip_namespace_ports does not include this port";
}

// kmip_namespace_ports: the ports of a node that KMIP mounts outside the root namespace may open.
import type { Stanza } from "#lib/config-reader/stanza.ts";

export type PortRange = readonly [first: number, last: number];

const LAST_PORT = 65_535;
/** From KMIP's registered port. On another port, a mount could pose as a service of the host that is down. */
const NAMESPACE_PORTS = "5696-5799";

export function readKmipNamespacePorts(root: Stanza<"kmip_namespace_ports">): readonly PortRange[] {
  return (root.words("kmip_namespace_ports") ?? [NAMESPACE_PORTS]).map((text) => {
    const [, from = "0", to = from] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
    const [first, last] = [Number(from), Number(to)];
    if (first < 1 || first > last || last > LAST_PORT)
      root.error("kmip_namespace_ports", `must list ports or ranges up to ${LAST_PORT}, such as "5700-5799"`);
    return [first, last];
  });
}

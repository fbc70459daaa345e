// Configuration keys that all shared storage backends have.
import { ignored, type KeyRule, type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

const SEVERAL_NODES = "high availability is always enabled";

/** More would not help: a node writes one group of entries at a time. */
const MAX_CONNECTIONS = 8;

/** The configuration copies these to the top level, and reads them there. */
export const STORAGE_ADDRESS_KEYS = {
  redirect_addr: alias("api_addr"),
  advertise_addr: alias("api_addr"),
  cluster_addr: alias("cluster_addr"),
  disable_clustering: alias("disable_clustering"),
} satisfies KeyTable;

function alias(name: string): KeyRule {
  return used(`Applies if the top level has no \`${name}\`.`, { isReadElsewhere: true });
}

export const COMMON_KEYS = {
  max_parallel: used("Maximum connections per node.", { defaultValue: String(MAX_CONNECTIONS) }),
  max_entry_size: used("Maximum write size in bytes.", { defaultValue: "1048576" }),
  max_idle_connections: ignored("idle connections are closed after ten seconds"),
  ha_enabled: ignored(SEVERAL_NODES),
  ...STORAGE_ADDRESS_KEYS,
} satisfies KeyTable;

export function readMaxConnections(stanza: Stanza<"max_parallel">): number {
  return Math.max(
    2,
    Math.min(
      stanza.integer("max_parallel", { min: 1, isZeroUnset: true }) ?? MAX_CONNECTIONS,
      MAX_CONNECTIONS,
    ),
  );
}

// Configuration keys that all shared storage backends have.
import { ignored, type KeyTable, rejected, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

const SEVERAL_NODES = "high availability is always enabled";

/** More would not help: a node writes one group of entries at a time. */
const MAX_CONNECTIONS = 8;

export const COMMON_KEYS = {
  max_parallel: used("Maximum connections per node.", { defaultValue: String(MAX_CONNECTIONS) }),
  max_entry_size: used("Maximum write size in bytes.", { defaultValue: "1048576" }),
  max_idle_connections: ignored("idle connections are closed after ten seconds"),
  ha_enabled: ignored(SEVERAL_NODES),
  redirect_addr: rejected("use api_addr at the top level"),
  advertise_addr: rejected("use api_addr at the top level"),
  cluster_addr: rejected("use cluster_addr at the top level"),
  disable_clustering: rejected("use disable_clustering at the top level"),
} satisfies KeyTable;

export function readMaxConnections(stanza: Stanza<"max_parallel">): number {
  return Math.max(
    2,
    Math.min(stanza.integer("max_parallel", { min: 1 }) ?? MAX_CONNECTIONS, MAX_CONNECTIONS),
  );
}

// Omits fields from unauthenticated responses, as the listener's `redact_*` settings require.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Redaction, Request } from "#sdk/logical/request.ts";

/** As in Vault, this member is removed; the others become empty. */
const OMITTED_WHEN_EMPTY = "cluster_name";

const MEMBERS: Readonly<Record<keyof Redaction, readonly string[]>> = {
  addresses: [
    "leader_address",
    "leader_cluster_address",
    ...["primary_cluster_addr", "known_primary_cluster_addrs", "primaries", "secondaries"],
  ],
  clusterName: [OMITTED_WHEN_EMPTY],
  version: ["version", "build_date", "coffer_version"],
};

/** For the health, leader, seal status and replication responses. */
export function redacted(response: JsonObject, { redaction }: Pick<Request, "redaction">): JsonObject {
  if (!redaction) return response;
  const hidden = Object.entries(MEMBERS).flatMap(([kind, names]) =>
    redaction[kind as keyof Redaction] ? names : [],
  );
  const kept = Object.entries(response).filter(
    ([name]) => name !== OMITTED_WHEN_EMPTY || !hidden.includes(name),
  );
  const nothingLike = (value: unknown) => (Array.isArray(value) ? [] : "");
  return Object.fromEntries(
    kept.map(([name, value]) => [name, hidden.includes(name) ? nothingLike(value) : value]),
  );
}

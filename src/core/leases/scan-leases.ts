// Lists all leases below a path with their owners and times, for the web UI.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Lease, LeaseSource } from "../model/lease.ts";
import type { SystemReadCall } from "../model/system-path.ts";
import { tokenKey, tokenRecord } from "../state/token-entry.ts";

export const SCAN_FIELDS = {
  after: text("Scan: return leases after this one."),
  limit: integer("Scan: maximum number of leases."),
};
/** Limit per response, since each lease and its token have to be read. */
const MAX_SCANNED = 5000;

export async function scanLeases(
  sources: readonly LeaseSource[],
  call: Pick<SystemReadCall<typeof SCAN_FIELDS>, "transaction" | "request" | "fields" | "subRequests">,
  prefix: string,
): Promise<Response> {
  const { transaction, request, fields } = call;
  const others = call.subRequests();
  const { after = "", limit = 0 } = fields;
  const range = { prefix, after, limit: limit > 0 ? Math.min(limit, MAX_SCANNED) : MAX_SCANNED };
  const { namespace } = request;
  const keys: string[] = [];
  const key_info: Record<string, JsonObject> = Object.create(null);
  const ownerOf = ({ token }: Lease): JsonObject => {
    const owner = token === undefined ? undefined : transaction.peek(tokenRecord, tokenKey(token));
    return { display_name: owner?.displayName ?? "", entity_id: owner?.entityId ?? "" };
  };
  for (const source of sources) {
    for (const name of (await source.scan?.(transaction, namespace, range)) ?? []) {
      const lease = source.find(transaction, namespace, prefix + name);
      if (!lease) continue;
      keys.push(name);
      const path = `sys/leases/lookup/${prefix}${name}`;
      if (others.denies(path) || others.denies(path.slice(0, path.lastIndexOf("/") + 1))) continue;
      const { issuedAtMs, expiresAtMs, renewable, revokeError } = lease;
      key_info[name] = {
        ...ownerOf(lease),
        issue_time: formatRfc3339(issuedAtMs),
        expire_time: formatRfc3339(expiresAtMs),
        renewable,
        ...(revokeError !== undefined && { revoke_error: revokeError }),
      };
    }
  }
  return { data: { keys, key_info } };
}

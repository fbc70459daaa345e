// VaultDynamicSecret: dynamic credentials, or a static role's rotated password.
import { type JsonObject, numberOf } from "#lib/client/json-text.ts";
import { untilKeyRotationMs } from "#lib/client/rotated-key.ts";
import { intervalMs, type SourceCall, type SourceResponse } from "./source.ts";
import { transformed } from "./transformation.ts";

export function pathOfDynamicSecret({ owner: { spec } }: SourceCall): string {
  return `${spec.mount}/${spec.path}`.replace(/\/{2,}/g, "/").replace(/^\//, "");
}

export async function readDynamicSecret(call: SourceCall): Promise<SourceResponse> {
  const { params, requestHTTPMethod, refreshAfter } = call.owner.spec;
  const hasParameters = Object.keys(params ?? {}).length > 0;
  const writes = hasParameters || requestHTTPMethod === "PUT" || requestHTTPMethod === "POST";
  const full = pathOfDynamicSecret(call);
  // Events report passwords that are rotated early.
  call.follow(full);
  const { envelope, dueAtMs } = await call.cache.read({
    method: writes ? "PUT" : "GET",
    path: full,
    query: [],
    data: hasParameters ? params : undefined,
  });
  const data = envelope.data ?? {};
  const { leaseId: id, leaseDurationSeconds: duration, renewable, requestId: requestID } = envelope;
  const keyMs = writes || duration > 0 ? undefined : untilKeyRotationMs((name) => data[name], Date.now());
  // No event reports that a role's period was shortened, after which its key is disabled early.
  const defaultMs = keyMs === undefined ? Number.POSITIVE_INFINITY : call.kvRefreshMs;
  const refreshMs = intervalMs(refreshAfter, "refreshAfter", undefined) || defaultMs;
  const untilReadMs = Math.min(refreshMs, untilRotationMs(data) ?? keyMs ?? Number.POSITIVE_INFINITY);
  const resyncAfterMs = dueAtMs === undefined ? untilReadMs : dueAtMs - Date.now();
  return {
    data: transformed(call, { fields: data, whole: data }),
    resyncAfterMs: resyncAfterMs === Number.POSITIVE_INFINITY ? undefined : resyncAfterMs,
    status: {
      secretLease: { id, duration, renewable, requestID },
      lastRenewalTime: Math.floor(Date.now() / 1000),
    },
  };
}

/** Passwords that the server rotates come with the time that is left. */
function untilRotationMs(data: JsonObject): number | undefined {
  const rotates = "rotation_period" in data || "rotation_schedule" in data;
  const seconds = numberOf(data.ttl);
  return rotates && seconds !== undefined ? (seconds + 1) * 1000 : undefined;
}

// Default lifetimes of tokens and leases, and the time limit of requests.
import { type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export const LEASE_KEYS = {
  default_lease_ttl: used("Default TTL of tokens and leases.", {
    defaultValue: "max_lease_ttl, at most 768h",
  }),
  max_lease_ttl: used("Maximum TTL of tokens and leases.", { defaultValue: '"768h"' }),
  default_max_request_duration: used("Maximum request duration, unless a listener overrides it.", {
    defaultValue: '"90s"',
  }),
} satisfies KeyTable;

const DEFAULT_TTL_SECONDS = 768 * 3600;
const DEFAULT_REQUEST_MS = 90_000;
/** Twenty years, which keeps expiry times within the range of all counters. */
const MAX_MS = 20 * 366 * 86_400_000;

export function readLeases(stanza: Stanza<"default_lease_ttl" | "max_lease_ttl">) {
  const maxTtlSeconds = seconds(stanza, "max_lease_ttl") ?? DEFAULT_TTL_SECONDS;
  const defaultTtlSeconds =
    seconds(stanza, "default_lease_ttl") ?? Math.min(DEFAULT_TTL_SECONDS, maxTtlSeconds);
  if (defaultTtlSeconds > maxTtlSeconds) stanza.error("default_lease_ttl", "is longer than max_lease_ttl");
  return { defaultTtlSeconds, maxTtlSeconds };
}

export function readMaxRequestDurationMs(stanza: Stanza<"default_max_request_duration">): number {
  const durationMs = stanza.durationMs("default_max_request_duration", { max: 86_400_000, isCapped: true });
  return durationMs === undefined || durationMs === 0 ? DEFAULT_REQUEST_MS : durationMs;
}

/** As in Vault, 0 selects the default. */
function seconds<Key extends string>(stanza: Stanza<Key>, key: Key): number | undefined {
  const durationMs = stanza.durationMs(key, { max: MAX_MS, isCapped: true });
  if (durationMs === undefined || durationMs === 0) return undefined;
  return Math.max(1, Math.floor(durationMs / 1000));
}

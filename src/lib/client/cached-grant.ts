// Checks a lease or token that a caching proxy has returned. The proxy replays the original duration, and
// renews on its own, so neither the response nor its Age header says how long the credential is still valid.
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { Envelope } from "./envelope.ts";
import { type JsonObject, numberOf } from "./json-text.ts";
import { namespaceInPath, RENEWAL_FRACTION } from "./renewal.ts";
import { ApiError } from "./response.ts";

export interface Lookup {
  readonly path: string;
  readonly json?: JsonObject;
  /** Replaces the request's token. */
  readonly token?: string;
}
type LookUp = (lookup: Lookup) => Promise<Envelope | undefined>;

/** Keeps a client from asking the cache in a tight loop. */
const LEAST_USE_MS = 1000;
const LEASE_RENEWAL = /^(.*?)sys\/leases\/renew$/;
const RENEWAL = /(?:^|\/)(?:sys\/leases\/renew|auth\/token\/renew-self)$/;

/** Both Vault's and Coffer's proxies include the headers in their cache key. */
export function cacheBypassHeader(): readonly [name: string, value: string] {
  return ["X-Coffer-Bypass-Cache", crypto.randomUUID()];
}

/**
 * @param path of the request that `cached` responds to
 * @returns how much of the response's duration has passed. `undefined`: the server must be asked, because
 * the credential is due for renewal or cannot be checked
 * @throws the temporary failure of a lookup, if the request is a renewal
 */
export async function ageOfCached(
  cached: Envelope,
  path: string,
  lookUp: LookUp,
): Promise<number | undefined> {
  const lifeMs = (cached.auth ?? cached).leaseDurationSeconds * 1000;
  if (lifeMs === 0 || !(cached.auth?.clientToken || cached.leaseId)) return 0;
  const maxAgeMs = lifeMs * RENEWAL_FRACTION - LEAST_USE_MS;
  // A lookup would consume one of the token's uses.
  if (cached.auth?.hasUseLimit || maxAgeMs < 0) return undefined;
  try {
    const ageMs = Math.max(lifeMs - (await remainingMs(cached, withoutSlashes(path), lookUp)), 0);
    return ageMs <= maxAgeMs ? ageMs : undefined;
  } catch (error) {
    if (error instanceof ApiError && !error.isTemporary) return undefined;
    if (RENEWAL.test(path)) throw error;
    // During an outage, the server cannot issue a better one. Its first renewal is the next check.
    return maxAgeMs;
  }
}

/** 0 if the response does not say. */
async function remainingMs({ auth, leaseId }: Envelope, path: string, lookUp: LookUp): Promise<number> {
  if (auth === undefined) {
    const namespace = LEASE_RENEWAL.exec(path)?.[1] ?? namespaceInPath(path, leaseId);
    const lease = await lookUp({ path: `${namespace}sys/leases/lookup`, json: { lease_id: leaseId } });
    return (numberOf(lease?.data?.ttl) ?? 0) * 1000;
  }
  const [, namespace = ""] = /^(?!auth\/)(.+?\/)auth\//.exec(path) ?? [];
  const token = await lookUp({ path: `${namespace}auth/token/lookup-self`, token: auth.clientToken });
  // A proxy may replace the request's token with its own.
  return token?.data?.accessor === auth.accessor ? (numberOf(token.data.ttl) ?? 0) * 1000 : 0;
}

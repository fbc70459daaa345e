import { withoutSlashes } from "#lib/base/slashes.ts";
import { ApiError, isSecretUnavailable } from "./response.ts";

/** A token or lease is renewed after this fraction of its lifetime. */
export const RENEWAL_FRACTION = 2 / 3;
/** After this fraction of the lifetime, one more retry could come too late. */
const LAST_RETRY_FRACTION = 0.8;
/** A renewal that grants less than this fraction of the previous TTL has reached the max TTL. */
const CAPPED_FRACTION = 0.9;

/**
 * What to do with a token or lease whose renewal failed after `elapsedFraction` of its TTL:
 * - "retry": new credentials would restart applications, or the server could not issue them either.
 * - "replace": it is still valid, but may expire before a renewal succeeds.
 * - "discard": the server rejected the renewal, so it may be revoked.
 */
export function afterFailedRenewal(error: unknown, elapsedFraction: number): "retry" | "replace" | "discard" {
  if (!(error instanceof ApiError)) return "retry";
  if (!error.isTemporary) return "discard";
  // A 500 is permanent after a user's policies changed, and a load balancer may block only renewals.
  const mayPersist = error.status === 500 || error.isMisrouted || isSecretUnavailable(error);
  return mayPersist && elapsedFraction >= LAST_RETRY_FRACTION ? "replace" : "retry";
}

/** Whether the next renewal would give even less. Both lifetimes are in the same unit. */
export function isCapped(lifetime: number, lifetimeBefore: number): boolean {
  return lifetime < lifetimeBefore * CAPPED_FRACTION;
}

/**
 * Only the namespace that issued a lease can renew or revoke it. The lease ID repeats the request's path
 * without the namespace. @returns the namespace at the start of `path`, such as `team/`, or ""
 */
export function namespaceInPath(path: string, leaseId: string): string {
  const whole = withoutSlashes(path);
  const relative = leaseId.slice(0, Math.max(0, leaseId.lastIndexOf("/")));
  return whole.endsWith(`/${relative}`) ? whole.slice(0, -relative.length) : "";
}

import { withoutSlashes } from "#lib/base/slashes.ts";

/** A token or lease is renewed after this fraction of its lifetime. */
export const RENEWAL_FRACTION = 2 / 3;
/**
 * Servers respond with 500 both to passing faults and to renewals that can never succeed, such as after a
 * user's policies changed. After this fraction of the lifetime, one more retry could come too late.
 */
export const LAST_RETRY_FRACTION = 0.8;
/** A renewal that grants less than this fraction of the previous TTL has reached the max TTL. */
const CAPPED_FRACTION = 0.9;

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

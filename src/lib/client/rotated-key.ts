// When to read the access key of an AWS or AliCloud static role again. It has no lease or TTL, only the
// `expiration` at which the server rotates it.

/** The new key is served once the cloud accepts it. The old one then works for at least 15 seconds. */
const AFTER_EXPIRATION_MS = 5000;

/** @param field of the response's data. @returns `undefined` for any other secret */
export function untilKeyRotationMs(field: (name: string) => unknown, nowMs: number): number | undefined {
  const expiration = field("expiration");
  // A session has an expiration too, but each read creates another one.
  if (typeof expiration !== "string" || !field("access_key") || field("security_token")) return undefined;
  const leftMs = Date.parse(expiration) - nowMs;
  return Number.isNaN(leftMs) ? undefined : Math.max(leftMs, 0) + AFTER_EXPIRATION_MS;
}

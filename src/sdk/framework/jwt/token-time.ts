// The validity period of a JWT (RFC 7519 §4.1.4 to §4.1.6).
import type { JsonObject } from "#lib/base/json/raw-json.ts";

export interface Leeways {
  /** Seconds. 0: the default; negative: none. */
  readonly expiration: number;
  readonly notBefore: number;
  readonly clockSkew: number;
}

const STANDARD_SECONDS = 150;
const STANDARD_SKEW_SECONDS = 60;

const inForce = (seconds: number, standard: number): number =>
  seconds === 0 ? standard : Math.max(0, seconds);

export function skewOf({ clockSkew }: Leeways): number {
  return inForce(clockSkew, STANDARD_SKEW_SECONDS);
}

/** Why the token is not valid now; `undefined`: it is. A token without `exp` is valid only briefly. */
export function untimely(claims: JsonObject, leeways: Leeways, nowSeconds: number): string | undefined {
  const [issuedAt, notBefore, expiry] = ["iat", "nbf", "exp"].map((name) => {
    const value = claims[name];
    return typeof value === "number" && value !== 0 ? value : undefined;
  });
  if (issuedAt === undefined && notBefore === undefined && expiry === undefined)
    return "no issued at (iat), not before (nbf), or expiration time (exp) claims in token";
  const latestStart = Math.max(issuedAt ?? 0, notBefore ?? 0);
  const end = expiry ?? latestStart + inForce(leeways.expiration, STANDARD_SECONDS);
  const start = notBefore ?? issuedAt ?? end - inForce(leeways.notBefore, STANDARD_SECONDS);
  const skew = skewOf(leeways);
  if (nowSeconds + skew < start) return "invalid not before (nbf) claim: token not yet valid";
  if (nowSeconds - skew > end) return "invalid expiration time (exp) claim: token is expired";
  if (nowSeconds + skew < (issuedAt ?? 0)) return "invalid issued at (iat) claim: token issued in the future";
  return undefined;
}

// A token that the agent renews, and what the server's responses say about it.
import { formatDurationShort } from "#lib/base/duration.ts";
import { INVALID_TOKEN } from "#lib/base/permission-denied.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { numberOf } from "#lib/client/json-text.ts";
import { RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";

export const LEAST_WAIT_MS = 1000;

export interface ActiveToken {
  readonly token: string;
  /** 0 for a token that does not expire. */
  readonly ttlMs: number;
  /** The part of `ttlMs` that had passed when a proxy returned the token from its cache. */
  readonly ageMs?: number | undefined;
  readonly isRenewable: boolean;
  /** Set for the token from before a restart or reload: the error of the login that it stands in for. */
  readonly loginFailure?: Error;
}

export function activeToken(response: Envelope | undefined, failure: string): ActiveToken {
  const auth = response?.auth;
  if (auth === undefined || auth.clientToken === "") throw new Error(failure);
  const ttlMs = auth.leaseDurationSeconds * 1000;
  return { token: auth.clientToken, ttlMs, ageMs: response?.ageMs, isRenewable: auth.renewable };
}

/** @param response of `auth/token/lookup-self` */
export function lookedUpToken(token: string, response: Envelope | undefined): ActiveToken {
  const data = response?.data;
  const ttl = numberOf(data?.ttl);
  // A gateway's own response must not pass for a token that needs no renewal.
  if (ttl === undefined)
    throw new Error("the token lookup returned no TTL; check the address and any load balancer");
  const ttlMs = ttl * 1000;
  // In its last second, a token has a TTL of 0, like one that never expires.
  const leastMs = data?.expire_time ? LEAST_WAIT_MS : 0;
  return { token, ttlMs: Math.max(ttlMs, leastMs), isRenewable: data?.renewable === true };
}

/** For a token from before a restart. Without the `default` policy, it may only be able to renew itself. */
export async function resumedToken(token: string, asToken: VaultClient): Promise<ActiveToken> {
  try {
    return lookedUpToken(token, await asToken.read("auth/token/lookup-self"));
  } catch (error) {
    if (!isRejection(error) || isInvalidToken(error)) throw error;
    const renewed = activeToken(await asToken.write("auth/token/renew-self", {}), NO_RENEWED_TOKEN);
    return { ...renewed, token, ttlMs: Math.max(renewed.ttlMs, LEAST_WAIT_MS) };
  }
}

export const NO_RENEWED_TOKEN = "the renewal response contains no token";

export const ttlText = ({ ttlMs }: ActiveToken): string =>
  ttlMs === 0 ? "forever" : formatDurationShort(ttlMs);

/** False for the JSON line of a wrapped login, and for other text that cannot be sent in a header. */
export const isToken = (text: string | undefined): text is string => /^[\x21-\x7e]+$/.test(text ?? "");

export const isInvalidToken = (error: unknown): boolean =>
  error instanceof ApiError && error.errors.some((text) => text.includes(INVALID_TOKEN));

export const isRejection = (error: unknown): boolean =>
  error instanceof ApiError && (error.status === 403 || error.status === 400);

type Lifetime = Pick<ActiveToken, "ttlMs" | "ageMs">;

/** By the clock of this process, for a token that has just arrived. */
export const expiryTime = ({ ttlMs, ageMs = 0 }: Lifetime): number => performance.now() + ttlMs - ageMs;

/** By the clock of this process, for a token that has just arrived. */
export function renewalTime({ ttlMs, ageMs = 0 }: Lifetime): number {
  if (ttlMs === 0) return Number.POSITIVE_INFINITY;
  return performance.now() + Math.max(ttlMs * RENEWAL_FRACTION - ageMs, LEAST_WAIT_MS);
}

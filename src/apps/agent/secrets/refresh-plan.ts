// Decides when a secret is renewed or read again.
import { RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import { untilKeyRotationMs } from "#lib/client/rotated-key.ts";
import { Dict } from "#lib/templates/values/value.ts";
import type { VaultResponse, VaultSecret } from "#lib/templates/vault/dependency.ts";
import { numberAt } from "#lib/templates/vault/response.ts";
import { canRenew, leaseLifeMs } from "./leases.ts";

export interface RefreshPlan {
  readonly action: "renew the lease" | "read again";
  readonly afterMs: number;
}

export interface RefreshRules {
  /** For secrets without a lease. */
  readonly staticSecretIntervalMs: number;
  /** Fraction of the lifetime after which a non-renewable secret is read again. */
  readonly leaseThreshold: number;
}

/** Spreads the requests of agents that were started together. */
const SPREAD = 0.05;

/** @param random from 0 to 1 */
export function refreshPlan(
  response: VaultResponse,
  rules: RefreshRules,
  { nowMs, random, wasRenewed }: { nowMs: number; random: number; wasRenewed?: boolean },
): RefreshPlan {
  const secret = response.kind === "names" ? undefined : response.secret;
  if (secret === undefined) return { action: "read again", afterMs: rules.staticSecretIntervalMs };
  const lifeMs = leaseLifeMs(secret);
  if (canRenew(secret) && lifeMs > 0) {
    return { action: "renew the lease", afterMs: lifeMs * RENEWAL_FRACTION };
  }
  // The last renewal may grant only a third of the TTL, and applications need time to switch credentials.
  if (wasRenewed && lifeMs > 0) {
    const fraction = Math.min(RENEWAL_FRACTION, rules.leaseThreshold);
    return { action: "read again", afterMs: lifeMs * fraction };
  }
  const withinInterval = (ttlMs: number): RefreshPlan => {
    const dueMs = ttlMs > 0 ? ttlMs * dueFraction(rules, random) : Number.POSITIVE_INFINITY;
    return { action: "read again", afterMs: Math.min(dueMs, rules.staticSecretIntervalMs) };
  };
  // KV version 1 reports a secret's `ttl` field as its lease duration.
  if (response.kind === "secret" && response.isStatic) return withinInterval(lifeMs);
  const rotationMs = untilRotationMs(secret);
  if (rotationMs !== undefined) return { action: "read again", afterMs: rotationMs };
  const keyMs = untilKeyRotationMs((name) => secret.data?.entries.get(name), nowMs);
  // The role's schedule may change before then.
  if (keyMs !== undefined && lifeMs === 0)
    return { action: "read again", afterMs: Math.min(keyMs, rules.staticSecretIntervalMs) };
  const endingMs = secret.leaseId === "" ? untilEndMs(secret, nowMs) : lifeMs;
  if (endingMs <= 0) return withinInterval(unleasedTokenMs(secret) || lifeMs);
  return { action: "read again", afterMs: endingMs * dueFraction(rules, random) };
}

/** How long an existing certificate can still be used, as for a new one. Negative if it must be replaced. */
export function untilDueMs(
  { notBeforeMs, notAfterMs }: { readonly notBeforeMs: number; readonly notAfterMs: number },
  rules: RefreshRules,
  { nowMs, random }: { nowMs: number; random: number },
): number {
  return notBeforeMs + (notAfterMs - notBeforeMs) * dueFraction(rules, random) - nowMs;
}

function dueFraction({ leaseThreshold }: RefreshRules, random: number): number {
  return leaseThreshold - Math.min(SPREAD, leaseThreshold / 2) * random;
}

/** For tokens, AppRole secret IDs and certificates. Not positive if it has expired, or never does. */
function untilEndMs({ data, auth }: VaultSecret, nowMs: number): number {
  if (auth !== undefined) return auth.leaseDurationSeconds * 1000;
  if (data?.entries.has("secret_id")) return numberAt(data, "secret_id_ttl") * 1000;
  const endSeconds =
    data instanceof Dict && data.entries.has("certificate") ? numberAt(data, "expiration") : 0;
  return endSeconds === 0 ? 0 : endSeconds * 1000 - nowMs;
}

/** The TTL of a wrapping token, an identity token or a Google Cloud access token; otherwise 0. */
function unleasedTokenMs({ data, wrapping }: VaultSecret): number {
  if (wrapping !== undefined) return wrapping.ttlSeconds * 1000;
  return data?.entries.has("token") ? (numberAt(data, "ttl") || numberAt(data, "token_ttl")) * 1000 : 0;
}

/** Passwords that the server rotates (static database roles) come with the time until the next rotation. */
function untilRotationMs({ data }: VaultSecret): number | undefined {
  const rotates = data?.entries.has("rotation_period") || data?.entries.has("rotation_schedule");
  if (data === undefined || !rotates || !data.entries.has("ttl")) return undefined;
  return (Math.max(numberAt(data, "ttl"), 0) + 1) * 1000;
}

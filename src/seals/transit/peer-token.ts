// The peer's token and its lifetime. Times use the monotonic clock, since a TTL is relative to now.
import { Secret } from "#lib/base/secret.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import type { Login } from "#lib/client/rejected-logins.ts";
import { CredentialError, readCredential, readCredentialText } from "#sdk/framework/secret-location.ts";
import type { PeerLogin } from "./transit-login.ts";

export interface TokenLife {
  /** `undefined`: it never expires. */
  readonly endsAtMs: number | undefined;
  /** The lifetime granted at its creation, or seen at the last lookup or renewal. */
  readonly grantedMs: number;
  readonly isRenewable: boolean;
}

export interface PeerToken {
  readonly secret: Secret;
  /** A token from a login is replaced by another login. */
  readonly isFromLogin: boolean;
  /** The first TTL granted. A renewal for less than half of it is near the max TTL. */
  readonly firstGrantMs: number;
  /** `undefined` while it could not be looked up. */
  readonly life: TokenLife | undefined;
  /** The time of the next renewal, replacement or lookup. */
  readonly nextMs: number;
}

const MIN_WAIT_MS = 1000;
/** Below the limit of timers, and often enough to notice changes that others make to the token. */
const MAX_WAIT_MS = 24 * 3600 * 1000;
/** How soon an unknown lifetime is looked up again. */
const RECHECK_MS = 30_000;

export function lifeOf(ttlSeconds: number, isRenewable: boolean, nowMs: number): TokenLife {
  const grantedMs = ttlSeconds * 1000;
  return { endsAtMs: ttlSeconds > 0 ? nowMs + grantedMs : undefined, grantedMs, isRenewable };
}

/** At half its lifetime, so that a short outage of the peer has no effect. */
export function nextLook(life: TokenLife | undefined, nowMs: number): number {
  if (!life) return nowMs + RECHECK_MS;
  const waitMs = life.endsAtMs === undefined ? MAX_WAIT_MS : (life.endsAtMs - nowMs) / 2;
  return nowMs + Math.min(Math.max(waitMs, MIN_WAIT_MS), MAX_WAIT_MS);
}

export type TokenStep = "look up" | "renew" | "replace" | "warn" | "nothing";

/** Decides what to do with a token whose time has come. Pure. */
export function dueStep(token: PeerToken, mayRenew: boolean): TokenStep {
  const { life, isFromLogin, firstGrantMs } = token;
  if (!life) return isFromLogin ? "replace" : "look up";
  if (life.endsAtMs === undefined) return "nothing";
  const isNearItsEnd = life.grantedMs < firstGrantMs / 2;
  if (isFromLogin) return life.isRenewable && mayRenew && !isNearItsEnd ? "renew" : "replace";
  if (!mayRenew) return "look up";
  return life.isRenewable ? "renew" : "warn";
}

// Gets a token for the peer: the configured one, or that of a login.
export interface FreshToken {
  readonly secret: Secret;
  /** The lifetime that the login granted; `undefined` for a configured token that was not looked up yet. */
  readonly grant: { readonly seconds: number; readonly isRenewable: boolean } | undefined;
}

type RealLogin = Exclude<PeerLogin, { method: "token" | "none" }>;

/** @throws CredentialError, ApiError, TransportError */
export async function logIn(
  login: PeerLogin,
  send: (login: Login) => Promise<Envelope | undefined>,
): Promise<FreshToken> {
  if (login.method === "none") return { secret: Secret.ofText(""), grant: undefined };
  if (login.method === "token") return { secret: readCredential(login.token, "token"), grant: undefined };
  const response = await send({ path: pathOf(login), body: bodyOf(login) });
  const auth = response?.auth;
  if (!auth || auth.clientToken === "") {
    throw new CredentialError(`the ${login.method} login at the peer returned no token`);
  }
  return {
    secret: Secret.ofText(auth.clientToken),
    grant: { seconds: auth.leaseDurationSeconds, isRenewable: auth.renewable },
  };
}

function pathOf(login: RealLogin): string {
  const mount = `auth/${login.mountPath}/login`;
  return login.method === "approle" ? mount : `${mount}/${login.username}`;
}

function bodyOf(login: RealLogin): JsonObject {
  if (login.method === "userpass") return { password: readCredentialText(login.password, "password") };
  return {
    role_id: readCredentialText(login.roleId, "role id"),
    ...(login.secretId && { secret_id: readCredentialText(login.secretId, "secret id") }),
  };
}

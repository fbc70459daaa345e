// The stored record of a lease, under its ID. Index keys are derived from it, so that they always match.
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, storageKey } from "#storage/key-areas.ts";
import { workKey } from "../model/external-work.ts";
import { expiryKey } from "../state/expiry.ts";
import type { LeaseOwner } from "../state/token-entry.ts";

/** The account in an external system. */
export interface LeasedAccount extends Connection {
  readonly account: string;
}

type LeaseState =
  /** The account is being created. */
  | "making"
  | "live"
  /** Revoked, but the account has yet to be dropped. */
  | "ending"
  /** Revocation has failed repeatedly, so it is only retried once a day. */
  | "irrevocable";

export interface LeaseEntry extends LeaseOwner {
  state: LeaseState;
  /** The name of the engine's `SecretKind`. */
  secret: string;
  internal: JsonObject;
  mountAccessor: string;
  issuedAtMs: number;
  /** For a lease that is no longer live: when it expired or was revoked. */
  expiresAtMs: number;
  /** 0: never renewed. */
  lastRenewalAtMs: number;
  renewable: boolean;
  /** The role's TTL; 0: the mount's. */
  ttlSeconds: number;
  maxTtlSeconds: number;
  /** Expiry of the batch token that requested it. */
  notAfterMs?: number;
  /** Undefined: the secret is in the mount's own storage. */
  server?: LeasedAccount;
  /** When the external system is contacted next; for a live lease, to resend its expiry. */
  dueAtMs?: number;
  /** Until this log time, the statement of a renewal may still reach the external system. */
  renewingUntilMs?: number;
  /** Statements of several renewals may arrive in any order, and leave an outdated expiry at the server. */
  isEndDoubtful?: boolean;
  /** How often the external system has rejected the revocation. `reason` is its last error. */
  refusals?: number;
  reason?: string;
  /** All rejections so far said that the new account is absent, as after an interrupted revocation. */
  isUnreplicated?: boolean;
  /** The server dropped the account, but could not persist that. */
  wasDropped?: boolean;
  /** The creation may still reach the external system, even after a first revocation. */
  mayComeLate?: boolean;
  /** When the server first responded to a revocation. */
  reachedAtMs?: number;
  /** An operator forced the revocation, so the lease is deleted even if that fails. */
  isForced?: boolean;
  /** Imported from another server, which may still renew it. */
  isImported?: true;
}

export const leaseRecord = jsonRecord<LeaseEntry>("lease", 1);

export function leaseKey(namespace: string, id: string): string {
  return storageKey("lease", namespace, id);
}

/**
 * Each new lease writes this key blindly, so that a concurrent token revocation conflicts and misses none.
 */
export function tokenGenerationKey(token: string): string {
  return clusterKey("lease-index", `token/${token}`);
}

/** Prefix of the token's leases outside the root namespace: `<namespace>/<id>` follows. */
export function leasesElsewhereKey(token: string): string {
  return clusterKey("lease-index", `token-elsewhere/${token}/`);
}

function tokenLeaseKey(namespace: string, token: string, id: string): string {
  return namespace === ROOT_NAMESPACE
    ? `${tokenGenerationKey(token)}/${id}`
    : `${leasesElsewhereKey(token)}${namespace}/${id}`;
}

export function accountKey(
  namespace: string,
  accessor: string,
  { connection, account }: LeasedAccount,
): string {
  const name = sha256Text(utf8(account));
  return storageKey(
    "lease-index",
    namespace,
    `account/${accessor}/${encodeURIComponent(connection)}/${name}`,
  );
}

/** Indexes a lease from its first rejected revocation on. */
export function irrevocableKey(namespace: string, id: string): string {
  return storageKey("lease-index", namespace, `irrevocable/${id}`);
}

/** When the expiry sweeper revokes it, or retries. Work in external systems has separate queues. */
export function expiryOf({ state, server, expiresAtMs, dueAtMs }: LeaseEntry): number | undefined {
  if (state === "live") return expiresAtMs;
  return state === "irrevocable" && !server ? dueAtMs : undefined;
}

export function indexKeys(namespace: string, id: string, entry: LeaseEntry): string[] {
  const { state, token, server, mountAccessor: accessor, dueAtMs = 0, refusals: rejections = 0 } = entry;
  const keys: string[] = [];
  const expiresAtMs = expiryOf(entry);
  if (expiresAtMs !== undefined) keys.push(expiryKey(expiresAtMs, "lease", namespace, id));
  if (state === "irrevocable" || (state === "ending" && rejections > 0 && !entry.isUnreplicated))
    keys.push(irrevocableKey(namespace, id));
  if (token !== undefined && (state === "live" || state === "making")) {
    keys.push(tokenLeaseKey(namespace, token, id));
  }
  if (server) {
    keys.push(accountKey(namespace, accessor, server));
    const { connection } = server;
    const work = { namespace, accessor, connection, atMs: dueAtMs, kind: "lease", id } as const;
    if (state !== "live" || entry.dueAtMs !== undefined) keys.push(workKey(work));
  }
  return keys;
}

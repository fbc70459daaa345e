// Issues leases: in one step for secrets in the mount's storage, in two for accounts in external systems.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import type { SecretGrant } from "#sdk/logical/grants.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { GrantedLease } from "../model/core-response.ts";
import type { LeaseOrigin } from "../model/services.ts";
import { decideTtl } from "../model/ttl.ts";
import { countLease, hasRoom, quotaExceeded, recountLease } from "../state/lease-counts.ts";
import type { LeaseSource } from "../state/lease-quotas.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { LeaseOwner, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { accountKey, type LeaseEntry, leaseKey } from "./lease-entry.ts";
import { addLease, changeLease, findLease } from "./lease-records.ts";

const RANDOM_LENGTH = 24;
const MAX_REJECTED = 1000;
/** Vault's message. No secret is created, since its lease would be revoked after this request. */
const LAST_USE =
  "Secret cannot be returned; token had one use left, so leased credentials were immediately revoked.";

interface Terms {
  ttlSeconds?: number | undefined;
  maxTtlSeconds?: number | undefined;
  renewable: boolean;
}

export class LeaseIssuer {
  readonly #limitsOf: (entry: MountEntry) => MountLimits;
  /** Requests whose secret an external system has created, only for a full quota to reject it. */
  readonly #rejected = new BoundedCache<string, true>(MAX_REJECTED);

  readonly #pathOf: (origin: LeaseOrigin) => string;

  constructor(
    limitsOf: (entry: MountEntry) => MountLimits,
    pathOf = ({ requestPath }: LeaseOrigin) => requestPath,
  ) {
    this.#pathOf = pathOf;
    this.#limitsOf = limitsOf;
  }

  /** For a secret that the same transaction writes, or that an external system has already created. */
  grant(transaction: Transaction, secret: SecretGrant, asked: LeaseOrigin): GrantedLease {
    const origin = this.#stored(asked);
    const { entry, warnings } = this.#newEntry(transaction, secret, origin);
    const id = newId(origin);
    const { kind, internal, connection } = secret;
    const live: LeaseEntry = {
      ...entry,
      state: "live",
      secret: kind,
      internal,
      // The name of the account is not known here.
      ...(connection !== undefined && {
        server: { connection, account: id, ...(secret.width && { width: secret.width }) },
      }),
    };
    const [key, source] = [leaseKey(origin.namespace, id), sourceOf(origin)];
    const rejection = countLease(transaction, key, source) ? undefined : quotaExceeded(source);
    if (rejection && !origin.isAfterExternalCall) throw rejection;
    if (rejection) {
      // Only a stored lease can revoke the secret.
      recountLease(transaction, key, source);
      this.#rejected.set(nameOf(origin), true);
    }
    addLease(transaction, origin.namespace, id, live);
    secret.onLease?.(id);
    return { ...granted(id, live, warnings), ...(rejection && { rejection }) };
  }

  /** Keeps a looping client from creating secrets that would be revoked at once. @throws VaultError */
  requireRoom(transaction: Transaction, asked: LeaseOrigin): void {
    const origin = this.#stored(asked);
    if (this.#rejected.size === 0 || !this.#rejected.has(nameOf(origin))) return;
    if (!hasRoom(transaction, sourceOf(origin))) throw quotaExceeded(sourceOf(origin));
  }

  /** Records the lease of an account that will be created. @param dueAtMs when it counts as abandoned */
  prepare(
    transaction: Transaction,
    { secret, account, dueAtMs }: { secret: string; account: NewAccount; dueAtMs: number },
    asked: LeaseOrigin,
  ): GrantedLease {
    const origin = this.#stored(asked);
    const { namespace, mount } = origin;
    const { connection, width, account: name, internal } = account;
    const server = { connection, account: name, ...(width !== undefined && { width }) };
    if (transaction.has(accountKey(namespace, mount.accessor, server))) {
      throwInvalid(
        `another lease already has an account with this name on ${connection}: account names must be unique`,
      );
    }
    const { entry, warnings } = this.#newEntry(transaction, account, origin);
    const making: LeaseEntry = { ...entry, state: "making", secret, internal, server, dueAtMs };
    const id = newId(origin);
    if (!countLease(transaction, leaseKey(namespace, id), sourceOf(origin)))
      throw quotaExceeded(sourceOf(origin));
    addLease(transaction, namespace, id, making);
    return granted(id, making, warnings);
  }

  /** Makes the lease live, once the account exists. @throws VaultError when it was revoked in the meantime */
  commitOutcome(transaction: Transaction, namespace: string, id: string, internal?: JsonObject): void {
    const entry = findLease(transaction, namespace, id);
    if (entry?.state !== "making") {
      throw new VaultError("permission_denied", "the lease was revoked while its secret was being created");
    }
    const { dueAtMs: _, ...live } = entry;
    changeLease(
      transaction,
      { namespace, id, entry },
      { ...live, ...(internal && { internal }), state: "live" },
    );
  }

  #stored(origin: LeaseOrigin): LeaseOrigin {
    return { ...origin, requestPath: this.#pathOf(origin) };
  }

  #newEntry(
    transaction: Transaction,
    { ttlSeconds = 0, maxTtlSeconds = 0, renewable }: Terms,
    { mount, token }: LeaseOrigin,
  ): { entry: Omit<LeaseEntry, "state" | "secret" | "internal">; warnings: string[] } {
    if (token?.isLastUse) throwInvalid(LAST_USE);
    const { nowMs } = transaction;
    const ttl = decideTtl({
      nowMs,
      issuedAtMs: nowMs,
      limits: this.#limitsOf(mount),
      ownTtlSeconds: ttlSeconds,
      ownMaxSeconds: maxTtlSeconds,
    });
    if (ttl.kind === "past-max") throw new VaultError("internal", "the TTL of a new lease is 0");
    const notAfterMs = token?.type === "batch" ? token.expiresAtMs : 0;
    const expiresAtMs = nowMs + ttl.seconds * 1000;
    return {
      entry: {
        mountAccessor: mount.accessor,
        issuedAtMs: nowMs,
        expiresAtMs: notAfterMs > 0 ? Math.min(expiresAtMs, notAfterMs) : expiresAtMs,
        lastRenewalAtMs: 0,
        renewable,
        ttlSeconds,
        maxTtlSeconds,
        ...(notAfterMs > 0 && { notAfterMs }),
        ...(token && leaseOwnerOf(token)),
      },
      warnings: ttl.warnings,
    };
  }
}

/** A batch token is not stored, so its leases are revoked with its parent. */
export function leaseOwnerOf(token: TokenEntry): LeaseOwner {
  if (token.type !== "batch") return { token: token.name };
  const { parent, namespace, path, createdAtMs, expiresAtMs, revocationStamp } = token;
  const stamp = revocationStamp !== undefined && { revocationStamp };
  return {
    batchToken: { namespace, path, createdAtMs, expiresAtMs, ...stamp },
    ...(parent !== undefined && { token: parent }),
  };
}

function sourceOf({ mount, requestPath }: LeaseOrigin): LeaseSource {
  return { namespacePath: mount.namespacePath ?? "", path: withoutLastSlashes(requestPath) };
}

function nameOf({ mount, operation, requestPath }: LeaseOrigin): string {
  return `${mount.uuid} ${operation} ${requestPath}`;
}

function newId({ requestPath }: LeaseOrigin): string {
  return `${withoutLastSlashes(requestPath)}/${randomBase62(RANDOM_LENGTH)}`;
}

function granted(
  id: string,
  { expiresAtMs, issuedAtMs, renewable }: LeaseEntry,
  warnings: string[],
): GrantedLease {
  const seconds = Math.max(1, Math.round((expiresAtMs - issuedAtMs) / 1000));
  return { id, seconds, renewable, warnings, expiresAtMs };
}

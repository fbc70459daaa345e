// Revokes expired tokens with their descendants; tokens without children are removed many at a time.
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import { decideTtl, extraTtlStartMs } from "../model/ttl.ts";
import { isPostponed, postponedRevocationMs } from "../state/effects-owner-record.ts";
import type { Expiring, ExpiryHandler } from "../state/expiry.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { isExpired, type TokenRecords } from "./token-records.ts";
import { RevocationBudget } from "./token-removal.ts";
import { termsOf } from "./token-renewal.ts";
import type { TokenRevocation } from "./token-revocation.ts";
import { tokenRoleKey, tokenRoleRecord } from "./token-roles.ts";

export interface ExpiredTokensOptions {
  records: TokenRecords;
  revocation: TokenRevocation;
  limitsOf(namespace: string): MountLimits;
  /** 0: no snapshot was restored. */
  restoredAtMs(nowMs: number): number;
}

export class ExpiredTokens implements ExpiryHandler {
  readonly kind = "token";
  readonly #options: ExpiredTokensOptions;

  constructor(options: ExpiredTokensOptions) {
    this.#options = options;
  }

  async expire(transaction: Transaction, due: readonly Expiring[]): Promise<number> {
    const budget = new RevocationBudget(transaction);
    let count = 0;
    for (const one of due) {
      if (budget.isUsedUp) break;
      await this.#end(transaction, one, budget);
      count++;
    }
    return count;
  }

  async #end(transaction: Transaction, due: Expiring, budget: RevocationBudget): Promise<void> {
    const { records, revocation } = this.#options;
    const entry = records.byName(transaction, due.id);
    if (!isDue(entry, transaction.nowMs)) {
      budget.tokens--;
      records.forgetUsedUp(transaction, due.id);
    } else if (this.#renewRestored(transaction, entry, due) || this.#postpone(transaction, entry))
      budget.tokens--;
    else await revocation.begin(transaction, entry, { mode: "tree", budget });
    transaction.delete(due.key);
  }

  /** @returns whether the token is kept for a later import */
  #postpone(transaction: Transaction, entry: TokenEntry): boolean {
    const atMs = entry.isLastUse ? undefined : postponedRevocationMs(transaction, entry);
    if (atMs !== undefined) this.#options.records.remindAt(transaction, entry, atMs);
    return atMs !== undefined;
  }

  /**
   * As with leases, the client may have renewed the token between a snapshot and its restore, so it is
   * renewed once, as of the restore. @returns whether it was renewed
   */
  #renewRestored(transaction: Transaction, entry: TokenEntry, due: Expiring): boolean {
    const { nowMs } = transaction;
    const { records, limitsOf, restoredAtMs } = this.#options;
    const sinceMs = entry.lastRenewalAtMs || entry.createdAtMs;
    const restoredMs = restoredAtMs(nowMs);
    if (!entry.renewable || entry.isLastUse || sinceMs >= restoredMs) return false;
    if (isPostponed(entry, due.atMs)) return false;
    // On hold, the time of the restore is always now.
    if (!records.isFromSnapshot(transaction, entry)) return false;
    const role = entry.role
      ? transaction.read(tokenRoleRecord, tokenRoleKey(entry.namespace, entry.role))
      : undefined;
    if (entry.role && !role) return false;
    const requestedSeconds = Math.ceil((entry.expiresAtMs - sinceMs) / 1000);
    const limits = limitsOf(entry.namespace);
    // If a login's maximum is unknown, it is only known to cover the last TTL.
    const maxTtlSeconds = entry.login
      ? (entry.login.maxTtlSeconds ?? requestedSeconds)
      : limits.maxTtlSeconds;
    const terms = termsOf(entry, role, { ...limits, maxTtlSeconds });
    const ttl = decideTtl({ ...terms, nowMs, issuedAtMs: entry.createdAtMs, requestedSeconds });
    if (ttl.kind === "past-max") return false;
    const startMs = extraTtlStartMs(entry.expiresAtMs, restoredMs, nowMs);
    const expiresAtMs = Math.min(nowMs + ttl.seconds * 1000, startMs + requestedSeconds * 1000);
    if (expiresAtMs <= nowMs) return false;
    records.change(transaction, entry, { ...entry, expiresAtMs, lastRenewalAtMs: startMs });
    return true;
  }
}

/**
 * A renewed token has a later key in the index, and one that is being revoked has a job, or its parent has
 * one. A used-up token is removed whatever its expiry.
 */
function isDue(entry: TokenEntry | undefined, nowMs: number): entry is TokenEntry {
  return entry !== undefined && !entry.revoking && (isExpired(entry, nowMs) || entry.isLastUse === true);
}

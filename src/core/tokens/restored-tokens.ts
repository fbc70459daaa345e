// A snapshot lacks later renewals, so its tokens count as renewed once, at the restore. This is decided when
// a token is read: it must never be rejected first, and work again after a sweep.
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import { decideTtl } from "../model/ttl.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { isExpired, type TokenRecords, tokenExpiryKey } from "./token-records.ts";
import { termsOf } from "./token-renewal.ts";
import { tokenRoleKey, tokenRoleRecord } from "./token-roles.ts";

export interface RestoredTokensOptions {
  isFromSnapshot: TokenRecords["isFromSnapshot"];
  limitsOf(namespace: string): MountLimits;
  /** When a restore counts as a renewal of what expires at that time; 0: it does not. */
  graceFromMs(expiresAtMs: number, nowMs: number): number;
  logTimeMs(): number;
  read(): Transaction;
}

export class RestoredTokens {
  readonly #options: RestoredTokensOptions;

  constructor(options: RestoredTokensOptions) {
    this.#options = options;
  }

  /** The stored entry, unless that has expired and a restore extends it. */
  current(entry: TokenEntry, nowMs: number): TokenEntry {
    return isExpired(entry, nowMs) ? this.extended(entry) : entry;
  }

  /** The entry with the latest expiry that it can reach without a renewal. */
  extended(entry: TokenEntry): TokenEntry {
    if (!entry.renewable || entry.isLastUse || entry.expiresAtMs === 0) return entry;
    const restoredMs = this.#options.graceFromMs(entry.expiresAtMs, this.#options.logTimeMs());
    const sinceMs = entry.lastRenewalAtMs || entry.createdAtMs;
    if (sinceMs >= restoredMs) return entry;
    const seconds = this.#grantedSeconds(entry, Math.ceil((entry.expiresAtMs - sinceMs) / 1000), restoredMs);
    const expiresAtMs = restoredMs + seconds * 1000;
    return seconds > 0 && expiresAtMs > entry.expiresAtMs
      ? { ...entry, expiresAtMs, lastRenewalAtMs: restoredMs }
      : entry;
  }

  #grantedSeconds(entry: TokenEntry, requestedSeconds: number, restoredMs: number): number {
    const { isFromSnapshot, limitsOf, read } = this.#options;
    const transaction = read();
    // On hold, the time of the restore is always now.
    if (!isFromSnapshot(transaction, entry)) return 0;
    // An imported token that had already expired is only kept for the next import, under a later key.
    if (entry.isImported && transaction.peekVersion(tokenExpiryKey(entry.expiresAtMs, entry.name)) === 0)
      return 0;
    const role = entry.role
      ? transaction.peek(tokenRoleRecord, tokenRoleKey(entry.namespace, entry.role))
      : undefined;
    if (entry.role && !role) return 0;
    const limits = limitsOf(entry.namespace);
    // If a login's maximum is unknown, it is only known to cover the last TTL.
    const maxTtlSeconds = entry.login
      ? (entry.login.maxTtlSeconds ?? requestedSeconds)
      : limits.maxTtlSeconds;
    const terms = termsOf(entry, role, { ...limits, maxTtlSeconds });
    const ttl = decideTtl({ ...terms, nowMs: restoredMs, issuedAtMs: entry.createdAtMs, requestedSeconds });
    return ttl.kind === "past-max" ? 0 : Math.min(ttl.seconds, requestedSeconds);
  }
}

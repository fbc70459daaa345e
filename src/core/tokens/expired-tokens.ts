// Revokes expired tokens with their descendants; tokens without children are removed many at a time.
import { postponedRevocationMs } from "../state/effects-owner-record.ts";
import type { Expiring, ExpiryHandler } from "../state/expiry.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { isExpired, type TokenRecords } from "./token-records.ts";
import { RevocationBudget } from "./token-removal.ts";
import type { TokenRevocation } from "./token-revocation.ts";

export interface ExpiredTokensOptions {
  records: TokenRecords;
  revocation: TokenRevocation;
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
    if (!entry || !isDue(entry, transaction.nowMs)) {
      budget.tokens--;
      records.forgetUsedUp(transaction, due.id);
      // A restore has extended it.
      if (entry && !entry.revoking && entry.expiresAtMs > due.atMs) records.change(transaction, entry, entry);
    } else if (this.#postpone(transaction, entry)) budget.tokens--;
    else await revocation.begin(transaction, entry, { mode: "tree", budget });
    transaction.delete(due.key);
  }

  /** @returns whether the token is kept for a later import */
  #postpone(transaction: Transaction, entry: TokenEntry): boolean {
    const atMs = entry.isLastUse ? undefined : postponedRevocationMs(transaction, entry);
    if (atMs !== undefined) this.#options.records.remindAt(transaction, entry, atMs);
    return atMs !== undefined;
  }
}

/**
 * A renewed token has a later key in the index, and one that is being revoked has a job, or its parent has
 * one. A used-up token is removed whatever its expiry.
 */
function isDue(entry: TokenEntry, nowMs: number): boolean {
  return !entry.revoking && (isExpired(entry, nowMs) || entry.isLastUse === true);
}

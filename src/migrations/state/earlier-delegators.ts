import { type TokenEntry, tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { DelegationOptions } from "#core/tokens/token-delegation.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { Delegator } from "#sdk/logical/delegator.ts";

/** A search reads all tokens, so its result is reused for this long. The token is checked at every use. */
const SEARCH_INTERVAL_MS = 10 * 60_000;

interface Search {
  readonly atMs: number;
  readonly delegator: Promise<Delegator>;
}

/**
 * Broker services stored by version 0.1.0 do not name the token that wrote them. So that an upgrade does not
 * stop them, a valid token with the same display name, entity and policies stands in for it.
 */
export class EarlierDelegators {
  readonly #options: DelegationOptions;
  /** Keyed by the delegator in a cached record, and released with it. */
  readonly #searches = new WeakMap<Delegator, Search>();

  constructor(options: DelegationOptions) {
    this.#options = options;
  }

  /** Adds a token to the delegator, if one is found. */
  async complete(delegator: Delegator): Promise<Delegator> {
    if (delegator.token) return delegator;
    const transaction = this.#options.read();
    let search = this.#searches.get(delegator);
    if (!search || transaction.nowMs - search.atMs >= SEARCH_INTERVAL_MS) {
      search = { atMs: transaction.nowMs, delegator: this.#search(transaction, delegator) };
      this.#searches.set(delegator, search);
      search.delegator.catch(() => this.#searches.delete(delegator));
    }
    return await search.delegator;
  }

  async #search(transaction: Transaction, delegator: Delegator): Promise<Delegator> {
    const { finder, delegations } = this.#options;
    let oldest: TokenEntry | undefined;
    const pause = timeSlices();
    for await (const page of transaction.allKeys(tokenKey(""))) {
      for (const key of page) {
        await pause();
        const entry = transaction.peek(tokenRecord, key);
        if (!entry || !isLike(entry, delegator) || !finder.isValid(entry, transaction.nowMs)) continue;
        if (!oldest || entry.createdAtMs < oldest.createdAtMs) oldest = entry;
      }
    }
    return oldest ? delegations.describe(oldest) : delegator;
  }
}

/** A token with a revocation stamp was issued after the upgrade, so it cannot have written the service. */
function isLike(entry: TokenEntry, { name, entityId, namespace, policies }: Delegator): boolean {
  if (entry.revocationStamp !== undefined || entry.displayName !== name) return false;
  const hasPolicies = JSON.stringify(entry.policies) === JSON.stringify(policies);
  return hasPolicies && entry.entityId === entityId && entry.namespace === namespace;
}

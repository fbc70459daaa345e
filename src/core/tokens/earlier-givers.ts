// Broker services of version 0.1.0 do not name the token that wrote them. So that an upgrade does not stop
// them, a valid token with the same display name, entity and policies stands in for it.
import type { Giver } from "#sdk/logical/giver.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Delegations } from "./delegations.ts";
import type { TokenFinder } from "./token-finder.ts";

/** A search reads all tokens, so its result is reused for this long. The token is checked at every use. */
const SEARCH_INTERVAL_MS = 10 * 60_000;

export interface EarlierGiversOptions {
  readonly delegations: Delegations;
  readonly finder: TokenFinder;
  read(): Transaction;
}

interface Search {
  readonly atMs: number;
  readonly giver: Promise<Giver>;
}

export class EarlierGivers {
  readonly #options: EarlierGiversOptions;
  /** Keyed by the giver in a cached record, and released with it. */
  readonly #searches = new WeakMap<Giver, Search>();

  constructor(options: EarlierGiversOptions) {
    this.#options = options;
  }

  /** The giver with a token, if there is one. */
  async complete(giver: Giver): Promise<Giver> {
    if (giver.token) return giver;
    const transaction = this.#options.read();
    let search = this.#searches.get(giver);
    if (!search || transaction.nowMs - search.atMs >= SEARCH_INTERVAL_MS) {
      search = { atMs: transaction.nowMs, giver: this.#search(transaction, giver) };
      this.#searches.set(giver, search);
      search.giver.catch(() => this.#searches.delete(giver));
    }
    return await search.giver;
  }

  async #search(transaction: Transaction, giver: Giver): Promise<Giver> {
    const { finder, delegations } = this.#options;
    let oldest: TokenEntry | undefined;
    for await (const page of transaction.allKeys(tokenKey(""))) {
      for (const key of page) {
        const entry = transaction.peek(tokenRecord, key);
        if (!entry || !isLike(entry, giver) || !finder.isValid(entry, transaction.nowMs)) continue;
        if (!oldest || entry.createdAtMs < oldest.createdAtMs) oldest = entry;
      }
    }
    return oldest ? delegations.describe(oldest) : giver;
  }
}

/** A token with a revocation stamp was issued after the upgrade, so it cannot have written the service. */
function isLike(entry: TokenEntry, { name, entityId, namespace, policies }: Giver): boolean {
  if (entry.revocationStamp !== undefined || entry.displayName !== name) return false;
  const hasPolicies = JSON.stringify(entry.policies) === JSON.stringify(policies);
  return hasPolicies && entry.entityId === entityId && entry.namespace === namespace;
}

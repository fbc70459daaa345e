// Delegation for handlers: describes the caller as a delegator, and reads with a delegator's permissions.

import { permissionDenied } from "#lib/base/permission-denied.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { Delegator, Scope } from "#sdk/logical/delegator.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import type { Delegate, Delegation, Reach } from "../model/delegation.ts";
import type { Principal } from "../model/principal.ts";
import type { DelegationService, NamespaceRef } from "../model/services.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Delegations } from "./delegations.ts";
import type { PolicyService } from "./services.ts";
import type { TokenFinder } from "./token-finder.ts";
import { originOf } from "./token-origin.ts";

/** A search reads all tokens, so its result is reused for this long. The token is checked at every use. */
const SEARCH_INTERVAL_MS = 10 * 60_000;

interface EarlierDelegatorsOptions {
  readonly delegations: Delegations;
  readonly policies: Pick<PolicyService, "exists">;
  readonly finder: TokenFinder;
  read(): Transaction;
}

interface Search {
  readonly atMs: number;
  readonly delegator: Promise<Delegator>;
}

/**
 * Broker services stored by version 0.1.0 do not name the token that wrote them. So that an upgrade does not
 * stop them, a valid token with the same display name, entity and policies stands in for it.
 */
class EarlierDelegators {
  readonly #options: EarlierDelegatorsOptions;
  /** Keyed by the delegator in a cached record, and released with it. */
  readonly #searches = new WeakMap<Delegator, Search>();

  constructor(options: EarlierDelegatorsOptions) {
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

/** The engine chooses the path, and its value may refer to other paths. */
const READS: Scope = { paths: ["*"], capabilities: ["read"] };

export class TokenDelegation implements DelegationService {
  readonly #options: EarlierDelegatorsOptions;
  readonly #earlier: EarlierDelegators;

  constructor(options: EarlierDelegatorsOptions) {
    this.#options = options;
    this.#earlier = new EarlierDelegators(options);
  }

  delegatorOf({ kind, entry }: Principal): Delegator {
    if (kind !== "token") throw permissionDenied("only the holder of a token can delegate access");
    return this.#options.delegations.delegatorOf(entry);
  }

  outlivesToken(
    principal: Principal,
    delegation: Pick<Delegation, "gives" | "within">,
    { namespacePath = "" }: NamespaceRef,
  ): boolean {
    return this.#options.delegations.outlivesToken(
      { ...delegation, by: this.delegatorOf(principal) },
      namespacePath,
    );
  }

  reachOf(delegation: Delegation, holder: Delegate): Reach {
    return this.#options.delegations.reachOf(delegation, holder);
  }

  policyExists(namespace: string, name: string): boolean {
    return this.#options.policies.exists(namespace, name);
  }

  complete(delegator: Delegator): Promise<Delegator> {
    return this.#earlier.complete(delegator);
  }

  readerFor(user: Principal, by: Delegator, at: NamespaceRef): Principal {
    const { namespace, namespacePath = "" } = user.entry;
    const recipient = { namespace, namespacePath, acl: user.in(namespacePath).acl };
    const access = this.#options.delegations.effectiveAcl({ by, gives: READS }, recipient);
    if (!access) throw permissionDenied("the grantor no longer exists");
    return user.delegatedBy(access).in(at.namespacePath ?? "");
  }

  originOf({ entry }: Principal): readonly TokenCreator[] {
    const transaction = this.#options.read();
    return originOf(entry, (name) => transaction.peek(tokenRecord, tokenKey(name)));
  }
}

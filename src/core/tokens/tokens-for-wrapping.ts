// Tokens of wrapped responses and of requests that await approval. Only this file can give a token the policy
// `response-wrapping` or `control-group`, so the path that such a token names can be trusted.
import { assert } from "#lib/base/assert.ts";
import { INTERNAL_POLICIES } from "#sdk/logical/policy-names.ts";
import { CONTROL_GROUP_POLICY } from "../state/held-request.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { CubbyholePrefix } from "./services.ts";
import type { TokenFinder } from "./token-finder.ts";
import type { TokenIssuer } from "./token-issuer.ts";
import { RevocationBudget, type TokenRemoval } from "./token-removal.ts";

interface NewWrappingToken {
  namespace: string;
  namespacePath?: string | undefined;
  creationPath: string;
  ttlSeconds: number;
  wrappedBy?: string | undefined;
  /** For a held request. */
  requester?: string;
}

export interface TokensForWrappingOptions {
  issuer: TokenIssuer;
  finder: TokenFinder;
  removal: TokenRemoval;
  cubbyholes: CubbyholePrefix;
}

export class TokensForWrapping {
  readonly #options: TokensForWrappingOptions;

  constructor(options: TokensForWrappingOptions) {
    this.#options = options;
  }

  issue(
    transaction: Transaction,
    { namespace, namespacePath, creationPath, ttlSeconds, wrappedBy = "", requester }: NewWrappingToken,
  ): { id: string; entry: TokenEntry } {
    const { clientToken: id } = this.#options.issuer.issue(transaction, {
      namespace,
      namespacePath,
      type: "service",
      policies: [requester === undefined ? "response-wrapping" : CONTROL_GROUP_POLICY],
      path: creationPath,
      displayName: "",
      metadata: requester === undefined ? null : { requester },
      parent: undefined,
      ttlSeconds,
      explicitMaxTtlSeconds: ttlSeconds,
      periodSeconds: 0,
      renewable: false,
      // An unwrap before the approval must not use the token up.
      numUses: requester === undefined ? 1 : 0,
      boundCidrs: [],
      entityId: "",
      wrappedBy,
      warnings: [],
    });
    const entry = this.#options.finder.storedById(transaction, id);
    assert(entry !== undefined, "a transaction sees the token that it has created");
    return { id, entry };
  }

  find(
    transaction: Transaction,
    { id, caller }: { id: string; caller: TokenEntry | undefined },
  ): TokenEntry | undefined {
    const entry = this.#options.finder.storedById(transaction, id);
    if (!entry?.policies.some((name) => INTERNAL_POLICIES.includes(name))) return undefined;
    const isOwnLastUse = entry.isLastUse === true && caller?.name === entry.name;
    const state = isOwnLastUse ? { ...entry, isLastUse: false } : entry;
    return this.#options.finder.isValid(state, transaction.nowMs) ? entry : undefined;
  }

  byAccessor(transaction: Transaction, namespace: string, accessor: string): TokenEntry | undefined {
    return this.#options.finder.byAccessor(transaction, namespace, accessor);
  }

  async remove(transaction: Transaction, entry: TokenEntry): Promise<void> {
    const isGone = await this.#options.removal.remove(transaction, entry, new RevocationBudget(transaction));
    assert(isGone, "a wrapped response fits into one transaction");
  }

  cubbyholeOf(entry: TokenEntry): string {
    const prefix = this.#options.cubbyholes.of(entry);
    assert(prefix !== undefined, "the cubbyhole is always mounted");
    return prefix;
  }
}

// Removes one token without children, with its cubbyhole, leases and indexes.
import type { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { INTERNAL_POLICIES } from "#sdk/logical/policy-names.ts";
import type { TokenLeaseRevoker } from "../model/lease.ts";
import type { RevocationMode, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { CubbyholePrefix } from "./services.ts";
import type { TokenRecords } from "./token-records.ts";

/** Tokens that one transaction handles. */
const MAX_TOKENS = 100;
/** After a conflict it handles fewer tokens, so that it commits even while they are being written. */
const MAX_TOKENS_OF_RETRY = 10;
/** Bytes of cubbyhole keys that one transaction deletes. A key may have 32 KiB. */
const MAX_CUBBYHOLE_BYTES = 256 * 1024;
const CUBBYHOLE_PAGE = 200;

/** The remaining limits of a transaction, shared by the tokens that it removes. */
export class RevocationBudget {
  tokens: number;
  cubbyholeBytes = MAX_CUBBYHOLE_BYTES;
  readonly #transaction: Pick<Transaction, "isStepFull">;

  constructor(transaction: Pick<Transaction, "isRetry" | "isStepFull">) {
    this.#transaction = transaction;
    this.tokens = transaction.isRetry ? MAX_TOKENS_OF_RETRY : MAX_TOKENS;
  }

  /** Also by size: a token can have large metadata, or many leases. */
  get isUsedUp(): boolean {
    return this.tokens <= 0 || this.#transaction.isStepFull;
  }
}

export interface TokenRemovalOptions {
  records: TokenRecords;
  cubbyholes: CubbyholePrefix;
  leases: readonly TokenLeaseRevoker[];
}

export class TokenRemoval {
  readonly #options: TokenRemovalOptions;

  constructor(options: TokenRemovalOptions) {
    this.#options = options;
  }

  /** @returns false when its cubbyhole or leases need another transaction; the entry then stays */
  async remove(transaction: Transaction, entry: TokenEntry, budget: RevocationBudget): Promise<boolean> {
    if (!(await this.#emptyCubbyhole(transaction, entry, budget))) return false;
    for (const leases of this.#options.leases) {
      if (!(await leases.revokeSome(transaction, entry))) return false;
    }
    this.#options.records.remove(transaction, entry);
    return true;
  }

  /** Whether the cubbyhole holds anything. The transaction does not depend on the result. */
  async hasCubbyhole(transaction: Transaction, entry: TokenEntry): Promise<boolean> {
    const prefix = this.#options.cubbyholes.of(entry);
    return prefix !== undefined && (await transaction.keys(prefix, 1)).length > 0;
  }

  /**
   * After the commit the token can no longer be used or create children. This depends only on the token's own
   * record, so no other activity of the token can delay it.
   */
  disable(transaction: Transaction, entry: TokenEntry, mode: RevocationMode): void {
    if (!entry.revoking) this.#options.records.change(transaction, entry, { ...entry, revoking: mode });
  }

  async #emptyCubbyhole(
    transaction: Transaction,
    entry: TokenEntry,
    budget: RevocationBudget,
  ): Promise<boolean> {
    const prefix = this.#options.cubbyholes.of(entry);
    if (prefix === undefined) return true;
    const generationKey = generationKeyOf(prefix);
    // Only the core's own tokens, such as those of wrapped responses, have a cubbyhole without that key.
    const isInternal = entry.policies.some((name) => INTERNAL_POLICIES.includes(name));
    if (!transaction.has(generationKey) && !isInternal) return true;
    const keys = await transaction.keys(prefix, CUBBYHOLE_PAGE);
    for (const key of keys) {
      budget.cubbyholeBytes -= key.length;
      if (budget.cubbyholeBytes < 0) return false;
      transaction.delete(key);
    }
    if (keys.length === CUBBYHOLE_PAGE) return false;
    // Deleting an absent key would leave a tombstone in the way of the next list.
    if (transaction.has(generationKey)) transaction.delete(generationKey);
    return true;
  }
}

function generationKeyOf(cubbyholePrefix: string): string {
  return cubbyholePrefix.slice(0, -1);
}

export type TreePosition = {
  /** Always the root namespace, where leaders of earlier releases look for the tokens. */
  namespace: typeof ROOT_NAMESPACE;
  root: string;
  /** Distinguishes the root from a later token with the same custom id. */
  accessor: string;
  /** The token to continue with: the root, or a disabled one below it. */
  at: string;
};

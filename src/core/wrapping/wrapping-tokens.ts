// What wrapping needs from the token service. `core/tokens` implements it.
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

interface NewWrappingToken {
  namespace: string;
  namespacePath?: string | undefined;
  creationPath: string;
  ttlSeconds: number;
  /** Display name of the caller. */
  wrappedBy?: string | undefined;
}

export interface WrappingTokens {
  /** Creates a single-use token that can only unwrap its own response. */
  issue(transaction: Transaction, token: NewWrappingToken): { id: string; entry: TokenEntry };
  /**
   * The wrapping token with this id, if it is valid.
   * @param caller the token of the request, which may be the same one on its last use
   */
  find(
    transaction: Transaction,
    { id, caller }: { id: string; caller: TokenEntry | undefined },
  ): TokenEntry | undefined;
  remove(transaction: Transaction, entry: TokenEntry): Promise<void>;
  /** Prefix of the storage keys of its cubbyhole, with trailing slash. */
  cubbyholeOf(entry: TokenEntry): string;
}

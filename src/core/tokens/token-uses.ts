// Counts the uses of tokens that have a limit. Each use is a proposal that commits only if no other use was
// committed in between, so exactly one of many parallel requests gets the last use.
import { invalidToken } from "#lib/base/permission-denied.ts";
import type { Receipt } from "../model/services.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Transactor } from "../state/transactor.ts";
import { type TokenRecords, tokenProblem } from "./token-records.ts";

/** Runs the work for one key in sequence, for different keys in parallel. */
class SerialByKey {
  readonly #last = new Map<string, Promise<unknown>>();

  async run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const before = this.#last.get(key);
    const own = before ? before.then(work, work) : work();
    this.#last.set(key, own);
    try {
      return await own;
    } finally {
      if (this.#last.get(key) === own) this.#last.delete(key);
    }
  }
}

/** After this time the sweeper removes a used-up token that its last request did not remove. */
const REMINDER_MS = 120_000;

export class TokenUses {
  readonly #records: TokenRecords;
  readonly #transactor: Transactor;
  /** Uses of the same token on this thread run in sequence, to avoid conflicts. */
  readonly #queue = new SerialByKey();

  constructor(records: TokenRecords, transactor: Transactor) {
    this.#records = records;
    this.#transactor = transactor;
  }

  /** @returns the entry after this use, and its version @throws VaultError: none was left */
  async take(
    { name }: TokenEntry,
    receiptOf?: (after: TokenEntry) => Receipt,
  ): Promise<{ entry: TokenEntry; version: number | undefined }> {
    const taken = await this.#queue.run(name, () =>
      this.#transactor.run((transaction) => {
        const after = this.#takeOne(transaction, name);
        transaction.receipt = receiptOf?.(after);
        return after;
      }),
    );
    return { entry: taken.result, version: taken.version };
  }

  #takeOne(transaction: Transaction, name: string): TokenEntry {
    const entry = this.#records.byName(transaction, name);
    if (!entry) throw invalidToken("unknown token");
    const problem = tokenProblem(entry, transaction.nowMs);
    if (problem !== undefined) throw invalidToken(problem);
    const after: TokenEntry =
      entry.usesLeft === 1 ? { ...entry, isLastUse: true } : { ...entry, usesLeft: entry.usesLeft - 1 };
    this.#records.change(transaction, entry, after);
    if (after.isLastUse) this.#records.remindAt(transaction, after, transaction.nowMs + REMINDER_MS);
    return after;
  }
}

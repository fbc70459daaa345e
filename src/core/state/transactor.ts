// Commits the server's own work, such as a token use, a job step or the removal of expired records. The work
// runs in a transaction, and runs again if anything that it read has changed.
import type { Barrier } from "#core/barrier/barrier.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { Committed, Proposer, Try } from "./proposer.ts";
import type { StateCache } from "./state-cache.ts";
import { Transaction } from "./transaction.ts";
import type { WriteOrigin } from "./write-note.ts";

export interface TransactorOptions {
  store: KvReader;
  barrier: Barrier;
  cache: StateCache;
  proposer: Proposer;
  logTimeMs(): number;
  /** Whether a DR failover may lose the newest entries. Absent: no. */
  hasDrSecondary?(): boolean;
}

export class Transactor {
  readonly #options: TransactorOptions;

  constructor(options: TransactorOptions) {
    this.#options = options;
  }

  /**
   * @param origin the request that this work completes, for the list of lost writes
   * @returns the result of the committed run of `work`. @throws VaultError, and whatever `work` throws
   */
  async run<T>(
    work: (transaction: Transaction) => MaybePromise<T>,
    origin: WriteOrigin = {},
  ): Promise<Committed<T>> {
    const attempt = async (isRetry: boolean): Promise<Try<T>> => {
      this.#options.cache.refresh();
      const { store, barrier, logTimeMs, hasDrSecondary } = this.#options;
      const writtenBy = hasDrSecondary?.() ? origin : undefined;
      const transaction = new Transaction({ store, barrier, nowMs: logTimeMs(), isRetry, writtenBy });
      return { transaction, result: await work(transaction) };
    };
    return this.#options.proposer.commitTries(await attempt(false), () => attempt(true));
  }
}

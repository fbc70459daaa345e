// Commits the server's own work, such as a token use, a job step or the removal of expired records. The work
// runs in a transaction, and runs again if anything that it read has changed.

import type { Barrier } from "#core/barrier/barrier.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { KvReader, KvStore } from "#storage/kv-store.ts";
import { type ApplyProgress, type Reading, runConsistently } from "./consistent-reads.ts";
import type { Committed, Proposer, Try } from "./proposer.ts";
import type { StateCache } from "./state-cache.ts";
import { Transaction } from "./transaction.ts";
import type { WriteOrigin } from "./write-note.ts";

export interface TransactorOptions extends ApplyProgress {
  store: KvStore;
  barrier: Barrier;
  cache: StateCache;
  proposer: Proposer;
  logTimeMs(): number;
  clockOffsetMs?(): number;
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
    const options = this.#options;
    const begin = (store: KvReader, isRetry: boolean): Reading => {
      const { cache, barrier, appliedIndex, logTimeMs, hasDrSecondary } = options;
      const startedAt = appliedIndex();
      cache.refresh();
      const writtenBy = hasDrSecondary?.() ? origin : undefined;
      return {
        startedAt,
        transaction: new Transaction({
          store,
          barrier,
          nowMs: logTimeMs(),
          clockOffsetMs: options.clockOffsetMs,
          isRetry,
          writtenBy,
        }),
      };
    };
    const attempt = async (isRetry: boolean): Promise<Try<T>> => {
      const { run, result } = await runConsistently(
        options,
        begin(options.store, isRetry),
        ({ transaction }) => work(transaction),
        (snapshot) => begin(snapshot, isRetry),
      );
      return { transaction: run.transaction, result };
    };
    return options.proposer.commitTries(await attempt(false), () => attempt(true));
  }
}

// Durable jobs: work that needs more than one log entry. Any thread can record a job and wait for it
// (`Jobs`); one thread of the leader runs them (`JobWork`).
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { JobService, NewJob } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { jobKey, recordJob } from "../state/job-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { waitUntil } from "../state/wait-until.ts";

const PAGE = 1000;

export interface JobsOptions extends Pick<CoreThread, "store" | "monotonicMs" | "pause"> {
  /** No job runs during an operator's pause, so nothing waits for one. */
  isPaused?(): boolean;
}

export class Jobs implements JobService {
  readonly #options: JobsOptions;

  constructor(options: JobsOptions) {
    this.#options = options;
  }

  begin<S extends JsonObject>(transaction: Transaction, job: NewJob<S>): boolean {
    return recordJob(transaction, job);
  }

  async finished(id: string, timeoutMs: number, { thenKind }: { thenKind?: string } = {}): Promise<boolean> {
    const { store, monotonicMs, pause, isPaused } = this.#options;
    const deadlineMs = monotonicMs() + timeoutMs;
    const isDeleted = (key: string): Promise<boolean> =>
      waitUntil(() => !store.get(key), {
        pause,
        leftMs: () => (isPaused?.() ? 0 : deadlineMs - monotonicMs()),
      });
    if (!(await isDeleted(jobKey(id)))) return false;
    if (thenKind === undefined) return true;
    for (let after: string | undefined; ;) {
      const keys = await store.keys({ prefix: jobKey(`${thenKind}-`), limit: PAGE, after });
      for (const key of keys) if (!(await isDeleted(key))) return false;
      if (keys.length < PAGE) return true;
      after = keys.at(-1);
    }
  }
}

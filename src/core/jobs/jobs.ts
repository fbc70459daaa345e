// Durable jobs: work that needs more than one log entry. Any thread can record a job and wait for it
// (`Jobs`); one thread of the leader runs them (`JobRunner`).
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { JobService, NewJob } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { jobKey, recordJob } from "../state/job-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { waitUntil } from "../state/wait-until.ts";

export type JobsOptions = Pick<CoreThread, "store" | "monotonicMs" | "pause">;

export class Jobs implements JobService {
  readonly #options: JobsOptions;

  constructor(options: JobsOptions) {
    this.#options = options;
  }

  begin<S extends JsonObject>(transaction: Transaction, job: NewJob<S>): boolean {
    return recordJob(transaction, job);
  }

  finished(id: string, timeoutMs: number): Promise<boolean> {
    const { store, monotonicMs, pause } = this.#options;
    const deadlineMs = monotonicMs() + timeoutMs;
    return waitUntil(() => !store.get(jobKey(id)), { pause, leftMs: () => deadlineMs - monotonicMs() });
  }
}

// Runs recorded jobs step by step on one thread of the leader. Each step is a proposal that commits only
// while the job's record is unchanged, so two runners cannot both advance a job, and a former leader cannot
// advance any. Jobs take turns, because one may wait for another. A failed job is retried later without
// blocking the others.
import type { CoreThread } from "../state/core-thread.ts";
import { JOB_PREFIX, type JobKind, JobPostponed, jobRecord } from "../state/job-record.ts";
import { LeaderTask } from "../state/leader-task.ts";
import type { Transaction } from "../state/transaction.ts";

/** Short pause, so that several changes in a row are handled together. */
const CHECK_INTERVAL_MS = 20;
/** Jobs are also listed at this interval, in case a notification was missed. */
const FALLBACK_CHECK_MS = 5000;
const MAX_RUNNING = 8;
const PAGE = 1000;
const FIRST_DELAY_MS = 100;
/** A job that keeps failing is unlikely to succeed soon, and each attempt may call an external system. */
const MAX_DELAY_MS = 3_600_000;
const MAX_WAIT_MS = 5000;
const PROGRESS_EVERY_MS = 10_000;

export interface JobRunnerOptions
  extends Pick<CoreThread, "store" | "cache" | "transactor" | "logger" | "monotonicMs" | "pause"> {
  kinds: readonly JobKind[];
}

interface FailedJob {
  failures: number;
  untilMs: number;
}

export class JobRunner extends LeaderTask {
  readonly #options: JobRunnerOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  readonly #running = new Map<string, Promise<void>>();
  readonly #failed = new Map<string, FailedJob>();
  #hasNewJobs = true;
  #lastStarted: string | undefined;

  constructor(options: JobRunnerOptions) {
    super((signal) => this.#watch(signal));
    this.#options = options;
    this.#kinds = new Map(options.kinds.map((kind) => [kind.name, kind]));
    options.cache.onChange("job", () => {
      this.#hasNewJobs = true;
    });
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { monotonicMs, pause, cache, logger } = this.#options;
    let checkedAtMs = Number.NEGATIVE_INFINITY;
    this.#failed.clear();
    while (!signal.aborted) {
      cache.refresh();
      const isTime = monotonicMs() - checkedAtMs >= FALLBACK_CHECK_MS;
      if (this.#hasNewJobs || this.#failed.size > 0 || isTime) {
        this.#hasNewJobs = false;
        checkedAtMs = monotonicMs();
        await this.#startJobs(signal).catch((error: unknown) => {
          logger.warn("could not list the jobs", { error: String(error) });
        });
      }
      await pause(CHECK_INTERVAL_MS, signal);
      await this.#waitForJobs(signal);
    }
    await Promise.all(this.#running.values());
  }

  async #waitForJobs(signal: AbortSignal): Promise<void> {
    if (this.#hasNewJobs || signal.aborted) return;
    const { pause, cache, monotonicMs } = this.#options;
    const nowMs = monotonicMs();
    const untilMs = this.#failed
      .values()
      .reduce((earliestMs, job) => Math.min(earliestMs, job.untilMs), nowMs + FALLBACK_CHECK_MS);
    await cache.changedWithin(Math.max(0, untilMs - nowMs), pause, signal);
  }

  async #startJobs(signal: AbortSignal): Promise<void> {
    const { monotonicMs } = this.#options;
    const gone = new Set(this.#failed.keys());
    for await (const keys of this.#inTurn()) {
      for (const key of keys) {
        if (signal.aborted) return;
        gone.delete(key);
        if (this.#running.has(key)) continue;
        if (monotonicMs() < (this.#failed.get(key)?.untilMs ?? 0)) continue;
        if (this.#running.size >= MAX_RUNNING) {
          this.#hasNewJobs = true;
          return;
        }
        this.#lastStarted = key;
        this.#running.set(
          key,
          this.#work(key, signal).finally(() => this.#running.delete(key)),
        );
      }
    }
    for (const key of gone) this.#failed.delete(key);
  }

  /** The keys of all jobs, beginning after the one that started last, and wrapping around to it. */
  async *#inTurn(): AsyncIterable<readonly string[]> {
    const last = this.#lastStarted;
    yield* this.#pages(last);
    if (last === undefined) return;
    for await (const keys of this.#pages(undefined)) {
      const rest = keys.filter((key) => key <= last);
      yield rest;
      if (rest.length < keys.length) return;
    }
  }

  async *#pages(from: string | undefined): AsyncIterable<readonly string[]> {
    for (let after = from; ; ) {
      const keys = await this.#options.store.keys({ prefix: JOB_PREFIX, limit: PAGE, after });
      yield keys;
      if (keys.length < PAGE) return;
      after = keys.at(-1);
    }
  }

  async #work(key: string, signal: AbortSignal): Promise<void> {
    const { monotonicMs, logger } = this.#options;
    const name = key.slice(JOB_PREFIX.length);
    const startedMs = monotonicMs();
    let loggedMs = startedMs;
    try {
      for (let steps = 0; !signal.aborted; steps++) {
        const isDone = await this.#step(key);
        this.#failed.delete(key);
        if (isDone) {
          logger.info("job done", { job: name, steps: steps + 1, ms: Math.round(monotonicMs() - startedMs) });
          return;
        }
        if (monotonicMs() - loggedMs < PROGRESS_EVERY_MS) continue;
        loggedMs = monotonicMs();
        logger.info("job continues", { job: name, steps: steps + 1 });
      }
    } catch (error) {
      this.#postpone(key, error, signal);
    }
  }

  /** @returns whether the job is done */
  async #step(key: string): Promise<boolean> {
    const { result } = await this.#options.transactor.run((transaction) => this.#advance(key, transaction));
    return result;
  }

  async #advance(key: string, transaction: Transaction): Promise<boolean> {
    const job = transaction.read(jobRecord, key);
    if (!job) return true;
    const kind = this.#kinds.get(job.kind);
    if (!kind) throw new Error(`this version has no handler for jobs of kind "${job.kind}"`);
    const state = await kind.step(job, transaction);
    if (state === undefined) transaction.delete(key);
    else transaction.write(jobRecord, key, { ...job, state, steps: job.steps + 1 });
    return state === undefined;
  }

  #postpone(key: string, error: unknown, signal: AbortSignal): void {
    if (signal.aborted) return;
    const failures = (this.#failed.get(key)?.failures ?? 0) + 1;
    const isWaiting = error instanceof JobPostponed;
    const longestMs = isWaiting ? MAX_WAIT_MS : MAX_DELAY_MS;
    const delayMs = Math.min(FIRST_DELAY_MS * 2 ** (failures - 1), longestMs);
    this.#failed.set(key, { failures, untilMs: this.#options.monotonicMs() + delayMs });
    if (isWaiting) return;
    const job = key.slice(JOB_PREFIX.length);
    this.#options.logger.warn("job failed; will retry", { job, failures, delayMs, error: String(error) });
  }
}

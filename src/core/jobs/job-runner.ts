// Runs recorded jobs step by step on one thread of the leader. Each step is a proposal that commits only
// while the job's record is unchanged, so two runners cannot both advance a job, and a former leader cannot
// advance any. Jobs whose IDs begin with the same word share a queue, so that deleting many namespaces does
// not delay a token's revocation. Within a queue, jobs take turns, because one may wait for another. A failed
// job is retried later without blocking the others.
import type { CoreThread } from "../state/core-thread.ts";
import { JOB_PREFIX, type JobKind, JobPostponed, jobRecord } from "../state/job-record.ts";
import { LeaderTask } from "../state/leader-task.ts";
import type { Transaction } from "../state/transaction.ts";

/** Short pause, so that several changes in a row are handled together. */
const CHECK_INTERVAL_MS = 20;
/** Jobs are also listed at this interval, in case a notification was missed. */
const FALLBACK_CHECK_MS = 5000;
/** Per queue. */
const MAX_RUNNING = 8;
/** Sorts after every character of an ID. */
const LAST_CHARACTER = "\u{10ffff}";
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

interface Queue {
  /** Of its jobs' keys. */
  readonly prefix: string;
  running: number;
  lastStarted?: string;
}

export class JobRunner extends LeaderTask {
  readonly #options: JobRunnerOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  readonly #running = new Map<string, Promise<void>>();
  readonly #failed = new Map<string, FailedJob>();
  /** By prefix. */
  readonly #queues = new Map<string, Queue>();
  #hasNewJobs = true;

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
    const unseen = new Set(this.#failed.keys());
    let isComplete = true;
    for await (const queue of this.#queuesWithJobs()) {
      if (!(await this.#startQueue(queue, unseen, signal))) isComplete = false;
    }
    if (isComplete) for (const key of unseen) this.#failed.delete(key);
    else this.#hasNewJobs = true;
  }

  async *#queuesWithJobs(): AsyncIterable<Queue> {
    for (let after: string | undefined; ; ) {
      const [key] = await this.#options.store.keys({ prefix: JOB_PREFIX, limit: 1, after });
      if (key === undefined) return;
      const prefix = JOB_PREFIX + key.slice(JOB_PREFIX.length).split(/[-_]/, 1)[0];
      const queue = this.#queues.get(prefix) ?? { prefix, running: 0 };
      this.#queues.set(prefix, queue);
      yield queue;
      after = prefix + LAST_CHARACTER;
    }
  }

  /** @param unseen the keys that are listed are removed from it @returns whether all keys were listed */
  async #startQueue(queue: Queue, unseen: Set<string>, signal: AbortSignal): Promise<boolean> {
    if (queue.running >= MAX_RUNNING) return false;
    for await (const keys of this.#inTurn(queue)) {
      for (const key of keys) {
        if (signal.aborted || queue.running >= MAX_RUNNING) return false;
        unseen.delete(key);
        if (this.#running.has(key)) continue;
        if (this.#options.monotonicMs() < (this.#failed.get(key)?.untilMs ?? 0)) continue;
        queue.lastStarted = key;
        queue.running++;
        const work = this.#work(key, signal).finally(() => {
          queue.running--;
          this.#running.delete(key);
        });
        this.#running.set(key, work);
      }
    }
    return true;
  }

  /** The keys of a queue's jobs, beginning after the one that started last, and wrapping around to it. */
  async *#inTurn({ prefix, lastStarted: last }: Queue): AsyncIterable<readonly string[]> {
    yield* this.#pages(prefix, last);
    if (last === undefined) return;
    for await (const keys of this.#pages(prefix, undefined)) {
      const rest = keys.filter((key) => key <= last);
      yield rest;
      if (rest.length < keys.length) return;
    }
  }

  async *#pages(prefix: string, from: string | undefined): AsyncIterable<readonly string[]> {
    for (let after = from; ; ) {
      const keys = await this.#options.store.keys({ prefix, limit: PAGE, after });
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

// Runs recorded jobs step by step on one thread of the leader. Each step is a proposal that commits only
// while the job's record is unchanged, so two runners cannot both advance a job, and a former leader cannot
// advance any. Each kind has a queue, so that a backlog of one kind does not delay another. Within a queue,
// jobs take turns, because one may be long or wait for another. A failed job is retried later without
// blocking the others.
import type { CoreThread } from "../state/core-thread.ts";
import {
  JOB_PREFIX,
  type JobEntry,
  type JobKind,
  JobPostponed,
  jobKey,
  jobRecord,
} from "../state/job-record.ts";
import { LeaderTask } from "../state/leader-task.ts";
import { MOUNT_JOB, type MountJobState } from "../state/mount-job.ts";
import type { Transaction } from "../state/transaction.ts";
import { SET_ASIDE, UNGUARDED, type Work, type WorkGuard } from "../state/work-guard.ts";

/** Short pause, so that several changes in a row are handled together. */
const CHECK_INTERVAL_MS = 20;
/** Jobs are also listed at this interval, in case a notification was missed. */
const FALLBACK_CHECK_MS = 5000;
/** Per queue. */
const MAX_RUNNING = 8;
/** In a full queue, a job gives up its slot after this time. */
const TURN_MS = 1000;
/** Sorts after every character of an ID. */
const LAST_CHARACTER = "\u{10ffff}";
const PAGE = 200;
const FIRST_DELAY_MS = 100;
/** A job that keeps failing is unlikely to succeed soon, and each attempt may call an external system. */
const MAX_DELAY_MS = 3_600_000;
const MAX_WAIT_MS = 5000;
const SET_ASIDE_CHECK_MS = 500;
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
  /** As of the last check. Jobs may be waiting for a slot. */
  isFull?: boolean;
  lastStarted?: string;
}

/** Since the job was recorded. */
interface Progress {
  readonly isDone: boolean;
  readonly steps: number;
  readonly ms: number;
}

export class JobRunner extends LeaderTask {
  readonly #options: JobRunnerOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  readonly #running = new Map<string, Promise<void>>();
  readonly #failed = new Map<string, FailedJob>();
  /** For jobs whose IDs begin with the name of their kind. Sorted, so the shortest matching prefix wins. */
  readonly #kindQueues: readonly Queue[];
  /** For the rest: jobs of engines, whose IDs begin with a mount accessor, and jobs of unknown kinds. */
  readonly #defaultQueue: Queue = { prefix: JOB_PREFIX, running: 0 };
  #hasNewJobs = true;
  #guard: WorkGuard = UNGUARDED;

  constructor(options: JobRunnerOptions) {
    super((signal, guard) => this.#watch(signal, guard));
    this.#options = options;
    this.#kinds = new Map(options.kinds.map((kind) => [kind.name, kind]));
    this.#kindQueues = [...this.#kinds.keys()].sort().map((name) => ({ prefix: jobKey(name), running: 0 }));
    options.cache.onChange("job", () => {
      this.#hasNewJobs = true;
    });
  }

  async #watch(signal: AbortSignal, guard: WorkGuard): Promise<void> {
    const { monotonicMs, pause, cache, logger } = this.#options;
    let checkedAtMs = Number.NEGATIVE_INFINITY;
    this.#guard = guard;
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
    const queues = await this.#guard.search(() => this.#queuesWithJobs(), signal);
    if (queues === SET_ASIDE) return;
    for (const queue of queues) {
      queue.isFull = !(await this.#startQueue(queue, unseen, signal));
      if (queue.isFull) isComplete = false;
    }
    if (isComplete) for (const key of unseen) this.#failed.delete(key);
    else this.#hasNewJobs = true;
  }

  async #queuesWithJobs(): Promise<Set<Queue>> {
    const queues = new Set<Queue>();
    for await (const keys of this.#pages(this.#defaultQueue, undefined))
      for (const key of keys) queues.add(this.#queueOf(key));
    return queues;
  }

  #queueOf(key: string): Queue {
    return this.#kindQueues.find(({ prefix }) => key.startsWith(prefix)) ?? this.#defaultQueue;
  }

  /** @param unseen the keys that are listed are removed from it @returns whether all keys were listed */
  async #startQueue(queue: Queue, unseen: Set<string>, signal: AbortSignal): Promise<boolean> {
    if (queue.running >= MAX_RUNNING) return false;
    for await (const keys of this.#inTurn(queue)) {
      for (const key of keys.filter((one) => this.#queueOf(one) === queue)) {
        if (signal.aborted || queue.running >= MAX_RUNNING) return false;
        unseen.delete(key);
        if (this.#running.has(key)) continue;
        if (this.#options.monotonicMs() < (this.#failed.get(key)?.untilMs ?? 0)) continue;
        queue.lastStarted = key;
        queue.running++;
        const work = this.#work(key, queue, signal).finally(() => {
          queue.running--;
          this.#running.delete(key);
        });
        this.#running.set(key, work);
      }
    }
    return true;
  }

  /** A queue's pages, beginning after the job that started last, and wrapping around to it. */
  async *#inTurn(queue: Queue): AsyncIterable<readonly string[]> {
    const last = queue.lastStarted;
    yield* this.#pages(queue, last);
    if (last === undefined) return;
    for await (const keys of this.#pages(queue, undefined)) {
      const rest = keys.filter((key) => key <= last);
      yield rest;
      if (rest.length < keys.length) return;
    }
  }

  /** Lists the keys of a queue, and at most one page of each other queue within its prefix. */
  async *#pages(queue: Queue, from: string | undefined): AsyncIterable<readonly string[]> {
    for (let after = from; ;) {
      const keys = await this.#options.store.keys({ prefix: queue.prefix, limit: PAGE, after });
      yield keys;
      const last = keys[PAGE - 1];
      if (last === undefined) return;
      const owner = this.#queueOf(last);
      after = owner === queue ? last : owner.prefix + LAST_CHARACTER;
    }
  }

  async #work(key: string, queue: Queue, signal: AbortSignal): Promise<void> {
    const { monotonicMs, transactor } = this.#options;
    try {
      const { result: job } = await transactor.run((transaction) => transaction.read(jobRecord, key));
      const outcome =
        job && (await this.#guard.run([workOf(key, job)], () => this.#takeTurn(key, queue, signal)));
      if (outcome !== SET_ASIDE) return;
      const failures = this.#failed.get(key)?.failures ?? 0;
      this.#failed.set(key, { failures, untilMs: monotonicMs() + SET_ASIDE_CHECK_MS });
    } catch (error) {
      this.#postpone(key, error, signal);
    }
  }

  async #takeTurn(key: string, queue: Queue, signal: AbortSignal): Promise<void> {
    const { monotonicMs, logger, transactor } = this.#options;
    const job = key.slice(JOB_PREFIX.length);
    const startedMs = monotonicMs();
    let loggedMs = startedMs;
    while (!signal.aborted) {
      const { result } = await transactor.run((transaction) => this.#advance(key, transaction));
      this.#failed.delete(key);
      if (!result) return;
      const { isDone, steps, ms } = result;
      if (isDone) {
        logger.info("job done", { job, steps, ms });
        return;
      }
      if (queue.isFull && monotonicMs() - startedMs >= TURN_MS) {
        this.#hasNewJobs = true;
        return;
      }
      if (monotonicMs() - loggedMs < PROGRESS_EVERY_MS) continue;
      loggedMs = monotonicMs();
      logger.info("job continues", { job, steps });
    }
  }

  /** @returns undefined if the job no longer exists */
  async #advance(key: string, transaction: Transaction): Promise<Progress | undefined> {
    const job = transaction.read(jobRecord, key);
    if (!job) return undefined;
    const kind = this.#kinds.get(job.kind);
    if (!kind) throw new Error(`this version has no handler for jobs of kind "${job.kind}"`);
    const state = await kind.step(job, transaction);
    const steps = job.steps + 1;
    if (state === undefined) transaction.delete(key);
    else transaction.write(jobRecord, key, { ...job, state, steps });
    return { isDone: state === undefined, steps, ms: Math.round(transaction.nowMs - job.startedAtMs) };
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

function workOf(key: string, { kind, state, startedAtMs }: JobEntry): Work {
  const subject = `the job ${key.slice(JOB_PREFIX.length)}`;
  if (kind !== MOUNT_JOB) return { id: key, family: kind, dueAtMs: startedAtMs, name: () => ({ subject }) };
  const { namespace, accessor, name } = state as MountJobState;
  return {
    id: key,
    family: name,
    dueAtMs: startedAtMs,
    name: () => ({ subject, place: { namespace, accessor } }),
  };
}

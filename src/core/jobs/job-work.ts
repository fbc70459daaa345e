// The source of recorded jobs. Each step is a proposal that commits only while the job's record is unchanged,
// so two runners cannot both advance a job, and a former leader cannot advance any. Each kind has a queue, so
// that a backlog of one kind does not delay another.
import type { CoreThread } from "../state/core-thread.ts";
import { JOB_PREFIX, type JobKind, jobKey, jobRecord } from "../state/job-record.ts";
import { MOUNT_JOB, type MountJobState } from "../state/mount-job.ts";
import type { Transaction } from "../state/transaction.ts";
import type { WorkName } from "../state/work-guard.ts";
import type { DueWork, WorkQueue, WorkSource } from "../state/work-source.ts";

/** A job gives up its slot after this time, because it may be long or wait for another. */
const TURN_MS = 1000;
/** Sorts after every character of an ID. */
const LAST_CHARACTER = "\u{10ffff}";
const PAGE = 200;
const PROGRESS_EVERY_MS = 10_000;

export interface JobWorkOptions
  extends Pick<CoreThread, "store" | "cache" | "transactor" | "logger" | "monotonicMs"> {
  readonly kinds: readonly JobKind[];
}

/** Since the job was recorded. */
interface Progress {
  readonly isDone: boolean;
  readonly steps: number;
  readonly ms: number;
}

export class JobWork implements WorkSource<DueWork> {
  readonly name = "a job";
  readonly everyMs = 5000;
  readonly watches = { area: "job" } as const;
  readonly limits = { perQueue: 8 };
  /** A job that keeps failing is unlikely to succeed soon, and each attempt may call an external system. */
  readonly retry = { firstMs: 100, maxMs: 3_600_000 };
  readonly #options: JobWorkOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  /** Of jobs whose IDs begin with the name of their kind. Sorted, so the shortest match wins. */
  readonly #prefixes: readonly string[];

  constructor(options: JobWorkOptions) {
    this.#options = options;
    this.#kinds = new Map(options.kinds.map((kind) => [kind.name, kind]));
    this.#prefixes = [...this.#kinds.keys()].sort().map(jobKey);
  }

  async queues(): Promise<WorkQueue<DueWork>[]> {
    const prefixes = new Set<string>();
    for await (const keys of this.#keys(JOB_PREFIX)) for (const key of keys) prefixes.add(this.#queueOf(key));
    return Array.from(prefixes, (id) => ({ id, pages: () => this.#pages(id) }));
  }

  async perform([{ id: key }]: readonly [DueWork, ...DueWork[]], signal: AbortSignal): Promise<void> {
    const { monotonicMs, logger, transactor } = this.#options;
    const job = key.slice(JOB_PREFIX.length);
    const untilMs = monotonicMs() + TURN_MS;
    while (!signal.aborted) {
      const { result } = await transactor.run((transaction) => this.#advance(key, transaction));
      if (!result) return;
      const { isDone, steps, ms } = result;
      if (isDone) return logger.info("job done", { job, steps, ms });
      if (monotonicMs() < untilMs) continue;
      // About one turn ends in this part of each interval.
      if (ms > PROGRESS_EVERY_MS && ms % PROGRESS_EVERY_MS < TURN_MS)
        logger.info("job continues", { job, steps });
      return;
    }
  }

  /** Jobs of engines, whose IDs begin with a mount accessor, and jobs of unknown kinds share a queue. */
  #queueOf(key: string): string {
    return this.#prefixes.find((prefix) => key.startsWith(prefix)) ?? JOB_PREFIX;
  }

  async *#pages(queue: string): AsyncIterable<DueWork[]> {
    for await (const keys of this.#keys(queue))
      yield keys
        .filter((key) => this.#queueOf(key) === queue)
        .map((id) => ({ id, name: () => this.#nameOf(id) }));
  }

  /** Lists the keys of a queue, and at most one page of each other queue within its prefix. */
  async *#keys(queue: string): AsyncIterable<readonly string[]> {
    for (let after: string | undefined; ;) {
      const keys = await this.#options.store.keys({ prefix: queue, limit: PAGE, after });
      yield keys;
      const last = keys[PAGE - 1];
      if (last === undefined) return;
      const owner = this.#queueOf(last);
      after = owner === queue ? last : owner + LAST_CHARACTER;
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

  #nameOf(key: string): WorkName {
    const subject = `the job ${key.slice(JOB_PREFIX.length)}`;
    try {
      const job = this.#options.cache.read(jobRecord, key).value;
      if (job?.kind !== MOUNT_JOB) return { subject };
      const { namespace, accessor } = job.state as MountJobState;
      return { subject, place: { namespace, accessor } };
    } catch {
      // A damaged record may be why the job is named.
      return { subject };
    }
  }
}

// The source of the leader's work in external systems, with one stored queue for each server. Waiting tasks
// use no memory.
import { EgressError } from "#sdk/logical/egress.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import {
  ABANDONED_AFTER_MS,
  EXTERNAL_WORK_PREFIX,
  type ExternalWork,
  type ExternalWorker,
  groupOf,
  parseWorkKey,
  queuePrefix,
  rejectionIn,
  WORK_GENERATION_KEY,
  workKey,
  workPrefix,
} from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { WorkName } from "../state/work-guard.ts";
import type { DueWork, WorkQueue, WorkRound, WorkSource } from "../state/work-source.ts";

const MAX_SERVERS = 10_000;
/** Small, because most queues have little or nothing due. */
const FIRST_PAGE = 8;
const PAGE = 256;

export const EXTERNAL_PACE = {
  everyMs: 1000,
  watches: { area: "guard", key: WORK_GENERATION_KEY },
  limits: { perQueue: 64, perGroup: 8 },
  retry: { firstMs: 1000, maxMs: 60_000 },
} as const;

export interface ExternalWorkQueuesOptions extends Pick<CoreThread, "store" | "logger" | "logTimeMs"> {
  readonly status: Pick<NodeStatus, "get">;
  readonly workers: readonly ExternalWorker[];
  holdReason(): string | undefined;
  /** Called when the leader finds a new hold, which it may release. */
  reviewHold(): Promise<void>;
  /** Called before each scan for due tasks. */
  prepare(): Promise<void>;
}

export interface ExternalTask extends DueWork {
  readonly work: ExternalWork;
}

export class ExternalWorkQueues implements WorkSource<ExternalTask> {
  readonly name = "a task in an external system";
  readonly everyMs = EXTERNAL_PACE.everyMs;
  readonly watches = EXTERNAL_PACE.watches;
  readonly limits = EXTERNAL_PACE.limits;
  readonly retry = EXTERNAL_PACE.retry;
  readonly #options: ExternalWorkQueuesOptions;
  readonly #workers: ReadonlyMap<string, ExternalWorker>;
  #loggedHold: string | undefined;
  #hasTakenOver = false;
  /** Applied index at which there was no work at all. */
  #emptyAtIndex: number | undefined;

  constructor(options: ExternalWorkQueuesOptions) {
    this.#options = options;
    this.#workers = new Map(options.workers.map((worker) => [worker.kind, worker]));
  }

  async queues({ isFirst }: WorkRound): Promise<WorkQueue<ExternalTask>[]> {
    const { status, prepare } = this.#options;
    if (isFirst) [this.#hasTakenOver, this.#loggedHold] = [false, undefined];
    if (await this.#isHeld()) return [];
    await prepare();
    if (!this.#hasTakenOver) await this.#takeOver();
    const appliedIndex = status.get("appliedIndex");
    if (appliedIndex === this.#emptyAtIndex) return [];
    const prefixes = await Array.fromAsync(this.#prefixes());
    this.#emptyAtIndex = prefixes.length === 0 ? appliedIndex : undefined;
    return prefixes.map((id) => ({ id, name: parseWorkKey(id).connection, pages: () => this.#pages(id) }));
  }

  async perform([{ work }]: readonly [ExternalTask, ...ExternalTask[]], signal: AbortSignal): Promise<void> {
    try {
      await this.#workers.get(work.kind)?.perform(work, signal);
    } catch (error) {
      // The other forced tasks of this server would each wait for the same timeout.
      if (error instanceof EgressError && work.atMs === 0 && !signal.aborted)
        for await (const page of this.#keys(queuePrefix(work), 0))
          await Promise.all(page.map((forced) => this.#abandon(forced, error.message)));
      throw error;
    }
  }

  /** The task itself reports a rejection. */
  async anticipate({ work }: ExternalTask): Promise<void> {
    await this.#workers.get(work.kind)?.anticipate?.(work).catch(rejectionIn);
  }

  async #isHeld(): Promise<boolean> {
    const { holdReason, reviewHold, logger } = this.#options;
    if (holdReason() !== this.#loggedHold) await reviewHold();
    const reason = holdReason();
    if (reason !== undefined && reason !== this.#loggedHold)
      logger.warn("changes in external systems are on hold", { reason });
    this.#loggedHold = reason;
    return reason !== undefined;
  }

  /** Runs once per term. If it fails, interrupted work is still retried when it is due. */
  async #takeOver(): Promise<void> {
    const nowMs = Math.ceil(this.#options.logTimeMs());
    this.#hasTakenOver = true;
    for await (const queue of this.#prefixes()) {
      const from = workKey({ ...parseWorkKey(`${queue}0/lease/`), atMs: nowMs });
      for await (const page of this.#keys(queue, nowMs + ABANDONED_AFTER_MS, from))
        for (const work of page) await this.#workers.get(work.kind)?.takeOver?.(work);
    }
  }

  async *#prefixes(): AsyncIterable<string> {
    const children = (prefix: string) => this.#options.store.children({ prefix, limit: MAX_SERVERS });
    for (const namespace of await children(EXTERNAL_WORK_PREFIX)) {
      const all = workPrefix(namespace.slice(0, -1));
      for (const mount of await children(all))
        for (const server of await children(all + mount)) yield all + mount + server;
    }
  }

  async *#pages(queue: string): AsyncIterable<ExternalTask[]> {
    for await (const page of this.#keys(queue, this.#options.logTimeMs()))
      yield page.map((work) => {
        const isForced = work.atMs === 0 && work.kind === "lease";
        const abandon = (): Promise<void> => this.#abandon(work, "a leader crashed while revoking it");
        return { ...taskOf(work), abandon: isForced ? abandon : undefined };
      });
  }

  async *#keys(prefix: string, untilMs: number, from?: string): AsyncIterable<ExternalWork[]> {
    for (let [after, limit] = [from, FIRST_PAGE]; ; limit = PAGE) {
      const keys = await this.#options.store.keys({ prefix, limit, after });
      const due = keys.map(parseWorkKey).filter(({ atMs }) => atMs <= untilMs);
      yield due;
      if (due.length < limit) return;
      after = keys.at(-1);
    }
  }

  async #abandon(work: ExternalWork, reason: string): Promise<void> {
    await this.#workers.get(work.kind)?.abandon?.(work, reason);
  }
}

/** Work that an operator has forced or retried has time 0. */
export function taskOf(work: ExternalWork): ExternalTask {
  const isUrgent = work.atMs === 0;
  // A task's key changes whenever it is rescheduled.
  const id = `${queuePrefix(work)}${work.kind}/${work.id}`;
  return { id, group: isUrgent ? "urgent" : groupOf(work), isUrgent, work, name: () => nameOf(work) };
}

function nameOf({ namespace, accessor, connection, kind, id }: ExternalWork): WorkName {
  const place = { namespace, accessor };
  if (kind === "lease") return { subject: `the revocation of the lease ${id}`, place, lease: id };
  if (kind !== "credential") return { subject: `the retry of what ${connection} has rejected`, place };
  const [credentialKind = "", ...name] = id.split("/");
  return {
    subject: `the rotation of ${id}`,
    place,
    credential: { kind: credentialKind, name: name.join("/") },
  };
}

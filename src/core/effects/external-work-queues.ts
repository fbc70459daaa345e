// Runs the leader's background work in external systems, from one stored queue for each server. If a server
// does not respond, its queue backs off and probes with one task at a time. Waiting tasks use no memory.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import {
  ABANDONED_AFTER_MS,
  EXTERNAL_WORK_PREFIX,
  type ExternalWork,
  type ExternalWorker,
  parseWorkKey,
  rejectionIn,
  WORK_GENERATION_KEY,
  workKey,
  workPrefix,
} from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { SET_ASIDE, UNGUARDED, type WorkGuard } from "../state/work-guard.ts";
import { guardedWorkOf, RunningTasks, taskOf } from "./running-tasks.ts";

const CHECK_INTERVAL_MS = 1000;
/** Changes that follow each other quickly are handled together. */
const GATHER_MS = 5;
const MAX_SERVERS = 10_000;
const AT_ONCE = 8;
/** How far a queue looks past the backlog of slow tasks for other work. */
const LOOK_AHEAD = 10_000;
/** Per round, so that other groups keep their turns. */
const ANTICIPATED = 256;
const FIRST_PAUSE_MS = 1000;
const MAX_PAUSE_MS = 60_000;
/** The retry delay of a task that failed unexpectedly, or is the only one to time out. Others continue. */
const TASK_RETRY_MS = 60_000;
const MAX_FAILED_TASKS = 10_000;
const TAKEOVER_PAGE = 256;

export interface ExternalWorkQueuesOptions
  extends Pick<CoreThread, "store" | "cache" | "logger" | "logTimeMs" | "monotonicMs" | "pause"> {
  status: Pick<NodeStatus, "get">;
  workers: readonly ExternalWorker[];
  holdReason(): string | undefined;
  /** Called when the leader finds a new hold, which it may release. */
  reviewHold?(): Promise<void>;
  /** Called before each scan for due tasks. */
  prepare(): Promise<void>;
}

type Outcome = "completed" | "postponed" | "interrupted";

/** A server that does not respond. */
interface Outage {
  failures: number;
  untilMs: number;
  tried?: string;
}

export class ExternalWorkQueues {
  readonly #options: ExternalWorkQueuesOptions;
  readonly #workers: ReadonlyMap<string, ExternalWorker>;
  /** By the prefix of the server's keys. */
  readonly #running = new Map<string, Promise<void>>();
  readonly #tasks = new RunningTasks(AT_ONCE);
  readonly #outages = new Map<string, Outage>();
  readonly #failedTasks = new Map<string, number>();
  /** When each server last responded, and when each task last timed out. */
  readonly #respondedAtMs = new Map<string, number>();
  readonly #silentAtMs = new Map<string, number>();
  #stopped: AbortSignal | undefined;
  #guard: WorkGuard = UNGUARDED;
  #hasNewWork = false;
  #hasTakenOver = false;
  /** Applied index at which there was no work at all. */
  #emptyAtIndex: number | undefined;

  constructor(options: ExternalWorkQueuesOptions) {
    this.#options = options;
    this.#workers = new Map(options.workers.map((worker) => [worker.kind, worker]));
    options.cache.onChange("guard", (key) => {
      if (key === undefined || key === WORK_GENERATION_KEY) this.#hasNewWork = true;
    });
  }

  /** Runs on the leader until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal, guard: WorkGuard = UNGUARDED): Promise<void> {
    const { logger } = this.#options;
    this.#stopped = signal;
    this.#guard = guard;
    this.#outages.clear();
    this.#hasTakenOver = false;
    for (const times of [this.#failedTasks, this.#respondedAtMs, this.#silentAtMs]) times.clear();
    let logged: string | undefined;
    while (!signal.aborted) {
      this.#hasNewWork = false;
      try {
        if (this.#options.holdReason() !== logged) await this.#options.reviewHold?.();
        const held = this.#options.holdReason();
        if (held !== undefined && held !== logged)
          logger.warn("changes in external systems are on hold", { reason: held });
        logged = held;
        if (held === undefined && (await guard.search(() => this.#prepare(), signal)) !== SET_ASIDE)
          await this.#check(signal);
      } catch (error) {
        if (!signal.aborted)
          logger.warn("cannot list the tasks for external systems", { error: String(error) });
      }
      await this.#rest(signal);
    }
    await Promise.all(this.#running.values());
    await this.#tasks.finished();
  }

  async #prepare(): Promise<void> {
    await this.#options.prepare();
    if (!this.#hasTakenOver) await this.#takeOver();
  }

  /** Runs once per term. If it fails, interrupted work is still retried when it is due. */
  async #takeOver(): Promise<void> {
    const { store, logTimeMs } = this.#options;
    const nowMs = Math.ceil(logTimeMs());
    this.#hasTakenOver = true;
    for (const mount of await this.#mountsWithWork())
      for (const server of await store.children({ prefix: mount, limit: MAX_SERVERS }))
        await this.#takeOverQueue(mount + server, nowMs);
  }

  async #takeOverQueue(queue: string, nowMs: number): Promise<void> {
    let after: string | undefined = workKey({ ...parseWorkKey(`${queue}0/lease/`), atMs: nowMs });
    while (after !== undefined) {
      const keys: readonly string[] = await this.#options.store.keys({
        prefix: queue,
        limit: TAKEOVER_PAGE,
        after,
      });
      for (const work of keys.map(parseWorkKey)) {
        if (work.atMs > nowMs + ABANDONED_AFTER_MS) return;
        await this.#workers.get(work.kind)?.takeOver?.(work);
      }
      after = keys[TAKEOVER_PAGE - 1];
    }
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { store, monotonicMs, status } = this.#options;
    const appliedIndex = status.get("appliedIndex");
    if (appliedIndex === this.#emptyAtIndex) return;
    const mounts = await this.#mountsWithWork();
    this.#emptyAtIndex = mounts.length === 0 ? appliedIndex : undefined;
    for (const mount of mounts) {
      for (const server of await store.children({ prefix: mount, limit: MAX_SERVERS })) {
        const queue = mount + server;
        if (signal.aborted || this.#running.has(queue)) continue;
        const [first] = await store.keys({ prefix: queue, limit: 1 });
        const isPaused = monotonicMs() < (this.#outages.get(queue)?.untilMs ?? 0);
        // Work that an operator forced or retried has time 0, and bypasses the backoff.
        if (first === undefined || !this.#isDue(first) || (isPaused && parseWorkKey(first).atMs > 0))
          continue;
        this.#running.set(
          queue,
          this.#work(queue, signal).finally(() => this.#running.delete(queue)),
        );
      }
    }
  }

  async #mountsWithWork(): Promise<string[]> {
    const { store } = this.#options;
    const prefixes: string[] = [];
    for (const namespace of await store.children({ prefix: EXTERNAL_WORK_PREFIX, limit: MAX_SERVERS })) {
      const all = workPrefix(namespace.slice(0, -1));
      const mounts = await store.children({ prefix: all, limit: MAX_SERVERS });
      for (const mount of mounts) prefixes.push(all + mount);
    }
    return prefixes;
  }

  async #rest(signal: AbortSignal): Promise<void> {
    const { cache, monotonicMs, pause } = this.#options;
    const untilMs = monotonicMs() + CHECK_INTERVAL_MS;
    cache.refresh();
    while (!this.#hasNewWork && !signal.aborted && monotonicMs() < untilMs) {
      await cache.changedWithin(untilMs - monotonicMs(), pause, signal);
      cache.refresh();
    }
    if (this.#hasNewWork) await pause(GATHER_MS, signal);
  }

  /** Runs until nothing is due in the queue, or the server does not respond. */
  async #work(queue: string, signal: AbortSignal): Promise<void> {
    try {
      if (!(await this.#responses(queue))) return;
      if (this.#tasks.isBusy(queue)) await this.#anticipate(queue, signal);
      for (let after: string | undefined; !signal.aborted && !this.#outages.has(queue);) {
        const due = await this.#dueIn(queue, after);
        // Slow tasks continue on their own, so that they hold up no others.
        const ended = await this.#within(
          CHECK_INTERVAL_MS,
          Promise.all(due.map((key) => this.#start(queue, key))),
        );
        if (due.length < AT_ONCE || ended?.includes("interrupted")) return;
        after = due.at(-1);
      }
    } catch (error) {
      await this.#interrupted(queue, error);
    }
  }

  /** Tasks of an earlier round still run, so those behind them may wait for minutes. */
  async #anticipate(queue: string, signal: AbortSignal): Promise<void> {
    const keys = await this.#options.store.keys({ prefix: queue, limit: LOOK_AHEAD });
    const due = keys.filter((key) => this.#isDue(key));
    // A lone task waits for nothing.
    if (due.length < 2) return;
    for (const work of this.#tasks.newlyDelayed(queue, due, ANTICIPATED).map(parseWorkKey)) {
      if (signal.aborted) return;
      const guarded = guardedWorkOf(work, this.#options.logTimeMs());
      // Surviving this part would clear a suspect.
      if (this.#guard.standingOf(guarded) !== "ordinary") continue;
      // The task itself reports a rejection.
      await this.#guard.run([guarded], async () =>
        this.#workers.get(work.kind)?.anticipate?.(work).catch(rejectionIn),
      );
    }
  }

  #start(queue: string, key: string): Promise<Outcome> {
    const outcome = this.#perform(queue, key).catch((error: unknown) => this.#interrupted(queue, error));
    return this.#tasks.add(queue, key, outcome);
  }

  async #interrupted(queue: string, error: unknown): Promise<Outcome> {
    const { logger } = this.#options;
    if (!(error instanceof EgressError) || this.#stopped?.aborted) {
      // This node is sealed or no longer leads.
      logger.debug("a queue of tasks was interrupted", { error: String(error) });
      return "interrupted";
    }
    this.#pauseQueue(queue, error.message);
    await this.#abandonForced(queue, error.message).catch((failure: unknown) =>
      logger.debug("cannot complete forced tasks: the next leader will retry", { error: String(failure) }),
    );
    return "interrupted";
  }

  /** @returns undefined if the work is still running */
  async #within<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
    const timer = new AbortController();
    const late = this.#options.pause(ms, timer.signal).then(() => undefined);
    return Promise.race([work, late]).finally(() => timer.abort(PAUSE_ABORTED));
  }

  /** The next tasks that are due and may start. */
  async #dueIn(queue: string, after?: string): Promise<string[]> {
    for (let limit = AT_ONCE; ; limit *= AT_ONCE) {
      const keys = await this.#options.store.keys({
        prefix: queue,
        limit: Math.min(limit, LOOK_AHEAD),
        after,
      });
      const due = keys.filter((key) => this.#isDue(key));
      const ready = this.#tasks.startable(queue, due);
      if (ready.length >= AT_ONCE || due.length < limit) return ready.slice(0, AT_ONCE);
    }
  }

  /** During an outage, probes the server with the next task. @returns whether it responds */
  async #responses(queue: string): Promise<boolean> {
    const outage = this.#outages.get(queue);
    if (!outage) return true;
    const first = await this.#dueIn(queue);
    const isForced = first[0] !== undefined && parseWorkKey(first[0]).atMs === 0;
    const next = isForced || outage.tried === undefined ? [] : await this.#dueIn(queue, outage.tried);
    for (const key of [...next, ...first]) {
      outage.tried = key;
      // A task outlasts this wait only if the server has responded, and is running its statements.
      const outcome = await this.#within(ABANDONED_AFTER_MS, this.#start(queue, key));
      if (outcome === "interrupted") return false;
      if (outcome === "postponed") continue;
      this.#outages.delete(queue);
      return true;
    }
    return false;
  }

  /** @throws EgressError, VaultError when the queue must pause */
  async #perform(queue: string, key: string): Promise<Outcome> {
    const { monotonicMs, logger } = this.#options;
    if (monotonicMs() < (this.#failedTasks.get(key) ?? 0)) return "postponed";
    const work = parseWorkKey(key);
    const task = queue + taskOf(work);
    try {
      if (!(await this.#performGuarded(work))) return "postponed";
      note(this.#respondedAtMs, queue, monotonicMs());
      this.#silentAtMs.delete(task);
      return "completed";
    } catch (error) {
      const isAlone = error instanceof EgressError && this.#isAlone(queue, task);
      if (!isAlone && (error instanceof EgressError || error instanceof VaultError)) throw error;
      note(this.#failedTasks, key, monotonicMs() + TASK_RETRY_MS);
      const reason = isAlone ? error.message : String(error);
      logger.error("a task in an external system failed; will retry", { id: work.id, error: reason });
      return "postponed";
    }
  }

  /** Forced work that is set aside is dropped, which lets an operator end it. @returns whether it ran */
  async #performGuarded(work: ExternalWork): Promise<boolean> {
    const worker = this.#workers.get(work.kind);
    const guarded = guardedWorkOf(work, this.#options.logTimeMs());
    const isForced = work.atMs === 0 && work.kind === "lease";
    const perform = async (): Promise<void> => worker?.perform(work, this.#stopped);
    const isBarred = isForced && this.#guard.hasCrashed(guarded);
    if (!isBarred && (await this.#guard.run([guarded], perform)) !== SET_ASIDE) return true;
    if (isForced) {
      await worker?.abandon(work, "a leader stopped while revoking it");
      this.#guard.forget(guarded);
    }
    return false;
  }

  /** Whether the server has responded to other tasks since this one last timed out. */
  #isAlone(queue: string, task: string): boolean {
    const silentAtMs = this.#silentAtMs.get(task);
    note(this.#silentAtMs, task, this.#options.monotonicMs());
    return silentAtMs !== undefined && (this.#respondedAtMs.get(queue) ?? 0) > silentAtMs;
  }

  #pauseQueue(queue: string, reason: string): void {
    const { monotonicMs, logger } = this.#options;
    const before = this.#outages.get(queue);
    // Tasks that fail together count once.
    if (before && monotonicMs() < before.untilMs) return;
    const failures = (before?.failures ?? 0) + 1;
    const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** (failures - 1), MAX_PAUSE_MS);
    this.#outages.set(queue, { ...before, failures, untilMs: monotonicMs() + pauseMs });
    const { connection } = parseWorkKey(`${queue}0/lease/`);
    logger.warn("an external system is not responding: its tasks are queued", {
      connection,
      failures,
      pauseMs,
      reason,
    });
  }

  /** Forced tasks come first in the queue. */
  async #abandonForced(queue: string, reason: string): Promise<void> {
    for (;;) {
      const keys = await this.#options.store.keys({ prefix: queue, limit: AT_ONCE });
      const forced = keys.map(parseWorkKey).filter(({ atMs }) => atMs === 0);
      await Promise.all(forced.map((work) => this.#workers.get(work.kind)?.abandon(work, reason)));
      if (forced.length < AT_ONCE) return;
    }
  }

  #isDue(key: string): boolean {
    return parseWorkKey(key).atMs <= this.#options.logTimeMs();
  }
}

/** Bounds the map by clearing it when it is full. */
function note(times: Map<string, number>, task: string, atMs: number): void {
  if (times.size >= MAX_FAILED_TASKS) times.clear();
  times.set(task, atMs);
}

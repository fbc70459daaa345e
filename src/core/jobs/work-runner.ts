// Runs a source of queued work on the leader: it polls the source, and serves each of its queues.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { isFailure, LeaderTask } from "../state/leader-task.ts";
import { SET_ASIDE, type WorkGuard } from "../state/work-guard.ts";
import type { DueWork, WorkSource } from "../state/work-source.ts";
import { QueueRunner, type QueueRunnerOptions } from "./queue-runner.ts";

/** Between the starts of two rounds, so that changes in quick succession are handled together. */
const MIN_INTERVAL_MS = 10;

type RunnerThread = Pick<CoreThread, "cache" | "logger" | "monotonicMs" | "pause">;

export class WorkRunner<T extends DueWork = DueWork> extends LeaderTask {
  readonly #thread: RunnerThread;
  readonly #source: WorkSource<T>;
  /** Monotonic time of the next round. */
  #dueAtMs = 0;
  #resting: AbortController | undefined;

  constructor(thread: RunnerThread, source: WorkSource<T>) {
    super((signal, guard) => this.#run(signal, guard));
    this.#thread = thread;
    this.#source = source;
    const { watches } = source;
    if (watches)
      thread.cache.onChange(watches.area, (key) => {
        if (key === undefined || key === (watches.key ?? key)) this.#wake(0);
      });
  }

  async #run(signal: AbortSignal, guard: WorkGuard): Promise<void> {
    const { logger, monotonicMs } = this.#thread;
    const source = this.#source;
    const options = { ...this.#thread, source, guard, signal, wake: (atMs: number) => this.#wake(atMs) };
    const queues = new Map<string, QueueRunner<T>>();
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      const startedAtMs = monotonicMs();
      this.#dueAtMs = startedAtMs + source.everyMs;
      await this.#round(queues, options, isFirst).catch((error: unknown) => {
        if (isFailure(error, signal))
          logger.warn(`cannot look for ${source.name}; will retry`, { error: String(error) });
      });
      await this.#rest(startedAtMs + MIN_INTERVAL_MS, signal);
    }
    await Promise.all(queues.values().map((queue) => queue.finished()));
  }

  async #round(
    queues: Map<string, QueueRunner<T>>,
    options: QueueRunnerOptions<T>,
    isFirst: boolean,
  ): Promise<void> {
    const { guard, signal, source } = options;
    const listed = await guard.round(() => source.queues({ isFirst, isSuspect: guard.isSuspect }), signal);
    if (listed === SET_ASIDE) return;
    for (const queue of listed)
      queues.getOrInsertComputed(queue.id, () => new QueueRunner(options)).serve(queue);
    for (const [id, queue] of queues) if (queue.tidy()) queues.delete(id);
  }

  /** Only for a source that watches records. The rounds of the others keep their interval. */
  #wake(atMs: number): void {
    if (!this.#source.watches || atMs >= this.#dueAtMs) return;
    this.#dueAtMs = atMs;
    this.#resting?.abort(PAUSE_ABORTED);
  }

  async #rest(earliestMs: number, signal: AbortSignal): Promise<void> {
    const { cache, monotonicMs, pause } = this.#thread;
    if (!this.#source.watches) return pause(this.#source.everyMs, signal);
    const stop = (): void => this.#resting?.abort(PAUSE_ABORTED);
    signal.addEventListener("abort", stop);
    for (cache.refresh(); !signal.aborted && monotonicMs() < this.#dueAtMs; cache.refresh()) {
      this.#resting = new AbortController();
      await cache.changedWithin(this.#dueAtMs - monotonicMs(), pause, this.#resting.signal);
    }
    signal.removeEventListener("abort", stop);
    const leftMs = earliestMs - monotonicMs();
    if (leftMs > 0) await pause(leftMs, signal);
  }
}

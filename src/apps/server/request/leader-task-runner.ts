// Starts and stops the leader's tasks. On a restored copy, every task waits for an operator's release, unless
// it is declared `internal`: a new task cannot affect the original cluster's systems by omission.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";

export interface BackgroundTask {
  start(): void;
  stop(): Promise<void>;
  /** Set by `internal`. */
  readonly isInternal?: true;
}

/** Declares that a task changes nothing outside this cluster, so that it also runs on a restored copy. */
export function internal(task: BackgroundTask): BackgroundTask {
  return { start: () => task.start(), stop: () => task.stop(), isInternal: true };
}

export interface LeaderTaskRunnerOptions {
  readonly thread: Pick<CoreResources, "status" | "barrier" | "cache" | "pause" | "logger">;
  readonly tasks: readonly BackgroundTask[];
  /** Why this cluster is on hold as a restored copy; `undefined`: it is not. */
  copyReason(): string | undefined;
}

/** Several changes within this time are handled together. */
const PAUSE_MS = 100;
/** A new leader first serves the requests that have waited for it. */
const CHECKS_BEFORE_START = 3;
/** Every restore is on hold until the snapshot proves to be this cluster's own, which needs no warning. */
const CHECKS_BEFORE_WARNING = 20;

/** Tasks that start and stop together. */
class TaskGroup {
  readonly #tasks: readonly BackgroundTask[];
  #stopped: Promise<unknown> = Promise.resolve();
  /** Counts changes, so that a start which waits for a stop is dropped after a further stop. */
  #turn = 0;
  isOn = false;

  constructor(tasks: readonly BackgroundTask[]) {
    this.#tasks = tasks;
  }

  /** Stops take effect synchronously. @returns resolves when earlier runs have finished */
  set(isOn: boolean): Promise<unknown> {
    if (isOn === this.isOn) return this.#stopped;
    this.isOn = isOn;
    const turn = ++this.#turn;
    if (!isOn) this.#stopped = Promise.all([this.#stopped, ...this.#tasks.map((task) => task.stop())]);
    else
      void this.#stopped.then(() => {
        if (turn === this.#turn) for (const task of this.#tasks) task.start();
      });
    return this.#stopped;
  }
}

/** Tasks may stop a little late when another node takes over: this node's proposals are rejected then. */
export class LeaderTaskRunner {
  readonly #options: LeaderTaskRunnerOptions;
  readonly #internal: TaskGroup;
  readonly #external: TaskGroup;
  readonly #closing = new AbortController();
  readonly #watching: Promise<void>;
  #resting = new AbortController();
  /** How many times in a row this node was found to lead. */
  #checks = 0;
  #checksOnHold = 0;
  #logged: string | undefined;

  constructor(options: LeaderTaskRunnerOptions) {
    this.#options = options;
    this.#internal = new TaskGroup(options.tasks.filter(({ isInternal }) => isInternal));
    this.#external = new TaskGroup(options.tasks.filter(({ isInternal }) => !isInternal));
    // A restore clears the cache. Stopping right then keeps a running task from acting on the restored data.
    options.thread.cache.onChange("core", (key) => {
      if (key === undefined && this.#external.isOn && this.#holdReason() !== undefined)
        void this.#external.set(false);
    });
    this.#watching = this.#watch(this.#closing.signal);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#resting.abort();
    await this.#watching;
    await Promise.all([this.#internal.set(false), this.#external.set(false)]);
  }

  /** Checks after changes of role, seal or state, and several times after this node has begun to lead. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { status, cache, pause } = this.#options.thread;
    while (!signal.aborted) {
      const seen = status.announcements;
      this.#check();
      await pause(PAUSE_MS, signal);
      // While on hold it polls, so that a release during the pause is not missed.
      const isDeciding = this.#checks > 0 && !this.#external.isOn;
      if (isDeciding || signal.aborted) continue;
      const resting = new AbortController();
      this.#resting = resting;
      await Promise.race([status.changed(seen, resting.signal), cache.changed(resting.signal)]);
      resting.abort(PAUSE_ABORTED);
    }
  }

  #check(): void {
    const { status, barrier, cache } = this.#options.thread;
    // Also without requests: the record that leads to a new root key is kept only for a limited time.
    if (!barrier.isSealed) cache.refresh();
    this.#checks = status.isOpenLeader && !barrier.isSealed ? this.#checks + 1 : 0;
    const isDue = this.#checks > CHECKS_BEFORE_START;
    const held = isDue ? this.#holdReason() : undefined;
    this.#logHold(held, isDue);
    void this.#internal.set(isDue);
    void this.#external.set(isDue && held === undefined);
  }

  #logHold(held: string | undefined, isDue: boolean): void {
    const { logger } = this.#options.thread;
    this.#checksOnHold = held === undefined ? 0 : this.#checksOnHold + 1;
    if (held !== undefined && this.#checksOnHold < CHECKS_BEFORE_WARNING) return;
    if (held !== undefined && held !== this.#logged) logger.warn(held);
    if (isDue && held === undefined && this.#logged !== undefined) logger.info("the hold is released");
    this.#logged = held;
  }

  #holdReason(): string | undefined {
    try {
      return this.#options.copyReason();
    } catch (error) {
      return `external effects are on hold because their owner cannot be read: ${String(error)}`;
    }
  }
}

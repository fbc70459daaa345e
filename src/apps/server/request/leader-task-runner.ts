// Starts and stops the leader's tasks. Each declares whether the hold on a restored copy and an operator's
// pause stop it, and runs under the crash guard.
import type { CrashGuard } from "#core/jobs/crash-guard.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { WorkGuard } from "#core/state/work-guard.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";

export interface BackgroundTask {
  start(guard: WorkGuard): void;
  stop(): Promise<void>;
}

/** `hold` is for each task with effects outside this cluster, and `pause` for all that serving can spare. */
export type Stop = "hold" | "pause";

export interface DeclaredTask {
  readonly name: string;
  readonly task: BackgroundTask;
  readonly stoppedBy: readonly Stop[];
}

export interface LeaderTaskRunnerOptions {
  readonly thread: Pick<CoreResources, "status" | "barrier" | "cache" | "pause" | "logger">;
  readonly tasks: readonly DeclaredTask[];
  readonly crashGuard: Pick<CrashGuard, "guardOf">;
  /** Why this cluster is on hold as a restored copy; `undefined`: it is not. */
  copyReason(): string | undefined;
  isPaused(): boolean;
}

/** Several changes within this time are handled together. */
const PAUSE_MS = 100;
/** A new leader first serves the requests that have waited for it. */
const CHECKS_BEFORE_START = 3;
/** Every restore is on hold until the snapshot proves to be this cluster's own, which needs no warning. */
const CHECKS_BEFORE_WARNING = 20;

/** Turns one task on and off. */
class TaskSwitch {
  readonly stoppedBy: readonly Stop[];
  readonly #task: BackgroundTask;
  readonly #guard: WorkGuard;
  #stopped: Promise<unknown> = Promise.resolve();
  /** Counts changes, so that a start which waits for a stop is dropped after a further stop. */
  #turn = 0;
  #isOn = false;

  constructor({ task, stoppedBy }: DeclaredTask, guard: WorkGuard) {
    this.stoppedBy = stoppedBy;
    this.#task = task;
    this.#guard = guard;
  }

  /** A stop takes effect synchronously. @returns resolves when earlier runs have finished */
  set(isOn: boolean): Promise<unknown> {
    if (isOn === this.#isOn) return this.#stopped;
    this.#isOn = isOn;
    const turn = ++this.#turn;
    if (!isOn) this.#stopped = Promise.all([this.#stopped, this.#task.stop()]);
    else
      void this.#stopped.then(() => {
        if (turn === this.#turn) this.#task.start(this.#guard);
      });
    return this.#stopped;
  }
}

/** Tasks may stop a little late when another node takes over: this node's proposals are rejected then. */
export class LeaderTaskRunner {
  readonly #options: LeaderTaskRunnerOptions;
  readonly #switches: readonly TaskSwitch[];
  readonly #closing = new AbortController();
  readonly #watching: Promise<void>;
  #resting = new AbortController();
  /** How many times in a row this node was found to lead. */
  #checks = 0;
  #term: number | undefined;
  #checksOnHold = 0;
  #logged: string | undefined;
  #wasPaused = false;

  constructor(options: LeaderTaskRunnerOptions) {
    this.#options = options;
    const { tasks, crashGuard, thread } = options;
    this.#switches = tasks.map((one) => new TaskSwitch(one, crashGuard.guardOf(one.name)));
    // A restore clears the cache. Stopping right then keeps a running task from acting on the restored data.
    thread.cache.onChange("core", (key) => {
      if (key !== undefined || this.#checks === 0 || this.#holdReason() === undefined) return;
      for (const one of this.#switches) if (one.stoppedBy.includes("hold")) void one.set(false);
      this.#checksOnHold ||= 1;
    });
    this.#watching = this.#watch(this.#closing.signal);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#resting.abort();
    await this.#watching;
    await Promise.all(this.#switches.map((one) => one.set(false)));
  }

  /** Checks after changes of role, seal or state, and several times after this node has begun to lead. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { status, cache, pause } = this.#options.thread;
    while (!signal.aborted) {
      const seen = status.announcements;
      this.#check();
      await pause(PAUSE_MS, signal);
      // While on hold it polls, so that a release during the last wait is not missed.
      const isStarting = this.#checks > 0 && this.#checks <= CHECKS_BEFORE_START;
      if (isStarting || this.#checksOnHold > 0 || signal.aborted) continue;
      if (this.#checks > 0 && this.#isPaused() !== this.#wasPaused) continue;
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
    if (status.openLeaderTerm !== this.#term) this.#checks = 0;
    this.#term = status.openLeaderTerm;
    this.#checks = status.isOpenLeader && !barrier.isSealed ? this.#checks + 1 : 0;
    const isDue = this.#checks > CHECKS_BEFORE_START;
    const held = isDue ? this.#holdReason() : undefined;
    const isIn: Record<Stop, boolean> = { hold: held !== undefined, pause: isDue && this.#isPaused() };
    this.#logHold(held, isDue);
    this.#logPause(isIn.pause, isDue);
    for (const one of this.#switches) void one.set(isDue && !one.stoppedBy.some((stop) => isIn[stop]));
  }

  #logHold(held: string | undefined, isDue: boolean): void {
    const { logger } = this.#options.thread;
    this.#checksOnHold = held === undefined ? 0 : this.#checksOnHold + 1;
    if (held !== undefined && this.#checksOnHold < CHECKS_BEFORE_WARNING) return;
    if (held !== undefined && held !== this.#logged) logger.warn(held);
    if (isDue && held === undefined && this.#logged !== undefined) logger.info("the hold is released");
    this.#logged = held;
  }

  #logPause(isPaused: boolean, isDue: boolean): void {
    const { logger } = this.#options.thread;
    if (isPaused && !this.#wasPaused) logger.warn("background work is paused, so revocations are delayed");
    if (isDue && !isPaused && this.#wasPaused) logger.info("background work is resumed");
    this.#wasPaused = isPaused;
  }

  #holdReason(): string | undefined {
    try {
      return this.#options.copyReason();
    } catch (error) {
      return `external effects are on hold because their owner cannot be read: ${String(error)}`;
    }
  }

  /** If the record cannot be read, the node is being sealed or repaired, which stops the tasks anyway. */
  #isPaused(): boolean {
    try {
      return this.#options.isPaused();
    } catch {
      return this.#wasPaused;
    }
  }
}

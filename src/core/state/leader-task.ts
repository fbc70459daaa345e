// Work that runs only while this node is the leader, once or at an interval.
import { VaultError } from "#lib/base/vault-error.ts";
import type { CoreThread } from "./core-thread.ts";
import { UNGUARDED, type WorkGuard } from "./work-guard.ts";

type TaskWork = (signal: AbortSignal, guard: WorkGuard) => Promise<void>;

/** Runs never overlap, however fast leadership changes. */
export class LeaderTask {
  readonly #work: TaskWork;
  #current: AbortController | undefined;
  /** Resolves when all earlier runs have returned. */
  #stopped: Promise<void> = Promise.resolve();

  /** @param work must return soon after the signal aborts, never reject, and do everything under the guard */
  constructor(work: TaskWork) {
    this.#work = work;
  }

  start(guard: WorkGuard = UNGUARDED): void {
    if (this.#current) return;
    this.#current = new AbortController();
    const { signal } = this.#current;
    this.#stopped = this.#stopped.then(() => (signal.aborted ? undefined : this.#work(signal, guard)));
  }

  /** Resolves when the work has returned. */
  stop(): Promise<void> {
    this.#current?.abort();
    this.#current = undefined;
    return this.#stopped;
  }
}

export interface PeriodicLeaderTaskOptions extends Pick<CoreThread, "logger" | "pause"> {
  name: string;
  everyMs: number;
  /** @param isFirst the first run since this node became the leader */
  work(isFirst: boolean, signal: AbortSignal): Promise<void>;
}

/** Repeats work while this node leads, starting immediately. Failures are logged and retried. */
export class PeriodicLeaderTask extends LeaderTask {
  constructor(options: PeriodicLeaderTaskOptions) {
    super((signal, guard) => repeat(options, signal, guard));
  }
}

async function repeat(
  options: PeriodicLeaderTaskOptions,
  signal: AbortSignal,
  guard: WorkGuard,
): Promise<void> {
  const { name, pause, everyMs, logger } = options;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    try {
      await guard.round(() => options.work(isFirst, signal), signal);
    } catch (error) {
      if (isFailure(error, signal)) logger.warn(`${name} failed; will retry`, { error: String(error) });
    }
    await pause(everyMs, signal);
  }
}

/** False if the node was sealed or stopped leading: another node then runs the task. */
export function isFailure(error: unknown, signal: AbortSignal): boolean {
  return !signal.aborted && !(error instanceof VaultError && error.code === "sealed");
}

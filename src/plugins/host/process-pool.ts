// Plugin processes. One process serves all mounts of its program if it supports that. A failing program is
// restarted with exponential backoff.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { PluginDir } from "../program/plugin-dir.ts";
import { type PluginProcess, type PluginProgram, startPlugin } from "../program/plugin-process.ts";

export interface ProcessPoolOptions {
  readonly plugins: PluginDir;
  readonly logger: Logger;
  readonly pause: Pause;
  monotonicMs(): number;
}

/** A process that its user must release. */
export interface PooledProcess {
  readonly process: PluginProcess;
  release(): Promise<void>;
}

interface Shared {
  readonly starting: Promise<PluginProcess>;
  users: number;
}

interface Failures {
  count: number;
  untilMs: number;
}

const RESTART: Backoff = { firstMs: 1000, maxMs: 60_000 };
/** A killed process exits immediately, unless it is waiting for a broken disk. */
const END_MS = 2000;
/** How long a process without mounts is kept running. */
const IDLE_MS = 10_000;
/** A process that ran for this long resets the count of failures. */
const STABLE_MS = 600_000;

export class ProcessPool {
  readonly #options: ProcessPoolOptions;
  readonly #shared = new Map<string, Shared>();
  readonly #all = new Set<PluginProcess>();
  readonly #failures = new Map<string, Failures>();
  /** Increased by `killAll`: processes that were started before are no longer used. */
  #generation = 0;

  constructor(options: ProcessPoolOptions) {
    this.#options = options;
  }

  /**
   * @param epoch only mounts with the same epoch share a process; a reload changes it
   * @throws VaultError if the file is rejected, EgressError if the program does not start
   */
  async acquire(program: PluginProgram, epoch = ""): Promise<PooledProcess> {
    const key = JSON.stringify([program, epoch]);
    const shared = this.#shared.get(key);
    if (shared) {
      shared.users++;
      const process = await shared.starting;
      if (process.isMultiplexed) return { process, release: () => this.#release(key, shared) };
      shared.users--;
    }
    return this.#start(program, key);
  }

  /** Kills all processes without waiting for their requests: the next leader starts them again. */
  async killAll(): Promise<void> {
    this.#generation++;
    this.#shared.clear();
    this.#failures.clear();
    const all = [...this.#all];
    for (const process of all) process.kill();
    const waiting = new AbortController();
    const ended = Promise.all(all.map(({ exited }) => exited));
    await Promise.race([ended, this.#options.pause(END_MS, waiting.signal)]);
    waiting.abort();
  }

  async #start(program: PluginProgram, key: string): Promise<PooledProcess> {
    const { monotonicMs, logger } = this.#options;
    this.#requireRetryTime(program, key);
    const generation = this.#generation;
    const named = logger.named(program.command);
    const starting = startPlugin(program, { ...this.#options, logger: named }).then((process) => {
      if (generation === this.#generation) return process;
      process.kill();
      throw new EgressError("given up", "this node is no longer the leader");
    });
    const shared = { starting, users: 1 };
    if (!this.#shared.has(key)) this.#shared.set(key, shared);
    const startedMs = monotonicMs();
    let process: PluginProcess;
    try {
      process = await starting;
    } catch (error) {
      this.#forget(key, shared);
      if (error instanceof EgressError) this.#failed(key);
      throw error;
    }
    if (!process.isMultiplexed) this.#forget(key, shared);
    this.#all.add(process);
    named.info("started a plugin", { pid: process.pid, multiplexed: process.isMultiplexed });
    void process.exited.then((how) => {
      this.#forget(key, shared);
      const isUnexpected = this.#all.delete(process) && generation === this.#generation;
      if (!isUnexpected) return;
      if (monotonicMs() - startedMs > STABLE_MS) this.#failures.delete(key);
      this.#failed(key);
      named.warn("a plugin exited unexpectedly and will be restarted", { how });
    });
    return { process, release: () => this.#release(key, shared) };
  }

  async #release(key: string, shared: Shared): Promise<void> {
    shared.users--;
    const process = await shared.starting.catch(() => undefined);
    if (!process) return;
    // A program that was just checked is usually mounted next.
    if (process.isMultiplexed) await this.#options.pause(IDLE_MS);
    if (shared.users > 0 || !this.#all.delete(process)) return;
    this.#forget(key, shared);
    await process.end();
  }

  #forget(key: string, shared: Shared): void {
    if (this.#shared.get(key) === shared) this.#shared.delete(key);
  }

  #failed(key: string): void {
    const count = (this.#failures.get(key)?.count ?? 0) + 1;
    // The first restart is not delayed.
    const pauseMs = count === 1 ? 0 : backoffMs(count - 1, RESTART);
    this.#failures.set(key, { count, untilMs: this.#options.monotonicMs() + pauseMs });
  }

  #requireRetryTime({ command }: PluginProgram, key: string): void {
    const { count, untilMs } = this.#failures.get(key) ?? { count: 0, untilMs: 0 };
    const leftMs = untilMs - this.#options.monotonicMs();
    if (leftMs <= 0) return;
    const seconds = Math.ceil(leftMs / 1000);
    const why = `plugin ${command} has failed ${count} times and will be restarted in ${seconds} s`;
    throw new EgressError("busy", `${why}: see its output in the server's log`);
  }
}

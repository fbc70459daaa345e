// Runs the periodic tasks of engines, such as key rotations, on one thread of the leader. Writes commit only
// while the mount is unchanged and this node leads, so a task need not stop immediately.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { PeriodicLeaderTask } from "../state/leader-task.ts";
import { type MountEntry, storedAt } from "../state/mount-entry.ts";
import { beginMountJob } from "../state/mount-job.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";

const EVERY_MS = 60_000;
/** Tasks run concurrently, since some wait for external systems. */
const AT_ONCE = 8;

interface MountsWithTasks {
  list(transaction: Transaction): Promise<readonly MountEntry[]>;
  find(namespace: string, path: string): OpenMount | undefined;
}

export interface EngineTasksOptions extends Pick<CoreThread, "transactor" | "cache" | "logger" | "pause"> {
  mounts: MountsWithTasks;
}

interface Step {
  entry: MountEntry;
  after: string | undefined;
}

export class EngineTasks extends PeriodicLeaderTask {
  readonly #options: EngineTasksOptions;
  /** By the mount's UUID. */
  readonly #running = new Map<string, Promise<void>>();

  constructor(options: EngineTasksOptions) {
    const { logger, pause } = options;
    super({
      name: "listing the mounts with periodic tasks",
      everyMs: EVERY_MS,
      work: (_isFirst, signal) => this.#runAll(signal),
      logger,
      pause,
    });
    this.#options = options;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  /** Starts the tasks of all mounts that store anything and whose last run has finished. */
  async #runAll(signal: AbortSignal): Promise<void> {
    const { mounts, transactor } = this.#options;
    const { result } = await transactor.run(async (transaction) =>
      withData(transaction, await mounts.list(transaction)),
    );
    for (const entry of result) {
      if (this.#running.has(entry.uuid)) continue;
      if (this.#running.size >= AT_ONCE) await Promise.race(this.#running.values());
      if (signal.aborted) return;
      const run = this.#runFor(entry, signal).finally(() => this.#running.delete(entry.uuid));
      this.#running.set(entry.uuid, run);
    }
  }

  async #runFor(entry: MountEntry, signal: AbortSignal): Promise<void> {
    try {
      await this.#runSteps(entry, signal);
    } catch (error) {
      if (signal.aborted) return;
      const fields = { mount: entry.path, error: String(error) };
      this.#options.logger.warn("a mount's periodic task failed; will retry", fields);
    }
  }

  async #runSteps(entry: MountEntry, signal: AbortSignal): Promise<void> {
    let after: string | undefined;
    do {
      const step = { entry, after };
      const { result } = await this.#options.transactor.run((transaction) => this.#step(step, transaction));
      after = result;
    } while (after !== undefined && !signal.aborted);
  }

  async #step({ entry, after }: Step, transaction: Transaction): Promise<string | undefined> {
    const at = storedAt(entry);
    const { namespace } = at;
    const mount = this.#options.mounts.find(namespace, entry.path);
    const task = mount?.engine.periodicTask;
    if (!mount?.stored || !task || mount.entry.uuid !== entry.uuid) return undefined;
    transaction.require(mount.stored.key, mount.stored.version);
    const owner = { namespace, accessor: entry.accessor };
    const views = {
      ...viewsOfMount(transaction, at, this.#options.cache),
      beginJob: (name: string, state: JsonObject = {}) => beginMountJob(transaction, owner, name, state),
    };
    return task.step(mount.instance, views, after);
  }
}

/** Nothing is due in an empty mount. Listing folders skips namespaces without data at no cost. */
async function withData(transaction: Transaction, entries: readonly MountEntry[]): Promise<MountEntry[]> {
  const byNamespace = Map.groupBy(entries, (entry) => storedAt(entry).namespace);
  const used = new Set<string>();
  for (const area of ["logical", "settings"] as const) {
    for (const namespace of await foldersIn(transaction, `${area}/`)) {
      if (!byNamespace.has(namespace)) continue;
      for (const uuid of await foldersIn(transaction, storageKey(area, namespace, ""))) used.add(uuid);
    }
  }
  return entries.filter(({ uuid }) => used.has(uuid));
}

async function foldersIn(transaction: Transaction, prefix: string): Promise<string[]> {
  const pages = await Array.fromAsync(transaction.allChildren(prefix));
  return pages.flat().map((folder) => folder.slice(0, -1));
}

// Runs the periodic tasks of engines, such as key rotations, on one thread of the leader. Writes commit only
// while the mount is unchanged and this node leads, so a task need not stop immediately.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { AnyEngine, TaskViews } from "#sdk/logical/engine.ts";
import { type KeyArea, storageKey } from "#storage/key-areas.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { eventOfRequest } from "../state/event-record.ts";
import { PeriodicLeaderTask } from "../state/leader-task.ts";
import { type MountEntry, mountKey, storedAt } from "../state/mount-entry.ts";
import { beginMountJob } from "../state/mount-job.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";
import { SET_ASIDE, type Work, type WorkGuard } from "../state/work-guard.ts";

const EVERY_MS = 60_000;
/** Tasks run concurrently, since some wait for external systems. */
const AT_ONCE = 8;
/** Deferrable tasks and empty mounts per round, so that an idle node's cost does not grow with its mounts. */
const SHARE = 50;
/** The share grows if needed, so that each task runs at least once in this many rounds. */
const MAX_ROUNDS = 60;

interface MountsWithTasks {
  list(transaction: Transaction, has: (engine: AnyEngine) => boolean): Promise<readonly MountEntry[]>;
  engineOf(entry: MountEntry): AnyEngine | undefined;
  find(namespace: string, path: string): OpenMount | undefined;
}

export interface EngineTasksOptions extends Pick<CoreThread, "transactor" | "cache" | "logger" | "pause"> {
  mounts: MountsWithTasks;
}

interface TaskMounts {
  /** Sorted by UUID. */
  readonly all: readonly MountEntry[];
  /** Those whose task is not deferrable. */
  readonly punctual: ReadonlySet<string>;
}

interface Step {
  entry: MountEntry;
  after: string | undefined;
  memory: TaskViews["memory"];
}

export class EngineTasks extends PeriodicLeaderTask {
  readonly #options: EngineTasksOptions;
  /** By the mount's UUID. */
  readonly #running = new Map<string, Promise<void>>();
  /** By the storage key of the mount. */
  readonly #memories = new Map<string, TaskViews["memory"]>();
  /** Kept until a mount changes. */
  #listed: TaskMounts | undefined;
  #mountChanges = 0;
  #settingsChanges = 0;
  /**
   * UUIDs of mounts that stored nothing when they were checked, and whose settings have not changed since.
   */
  readonly #empty = new Set<string>();
  /** The last mount of the previous share. Random at first, so that frequent failovers starve no mount. */
  #lastUuid: string = randomUuid();

  constructor(options: EngineTasksOptions) {
    const { logger, pause } = options;
    super({
      name: "listing the mounts with periodic tasks",
      everyMs: EVERY_MS,
      work: (isFirst, signal, guard) => this.#runAll(isFirst, signal, guard),
      hasItems: true,
      logger,
      pause,
    });
    this.#options = options;
    options.cache.onChange("mount", (key) => {
      if (key === undefined) this.#memories.clear();
      else this.#memories.delete(key);
      this.#mountChanges++;
      this.#listed = undefined;
    });
    options.cache.onChange("settings", (key) => {
      this.#settingsChanges++;
      if (key === undefined) this.#empty.clear();
      else this.#empty.delete(key.split("/", 3)[2] ?? "");
    });
  }

  override async stop(): Promise<void> {
    await super.stop();
    await Promise.all(this.#running.values());
  }

  /** Starts the tasks that are due in this round, unless their last run has not finished. */
  async #runAll(isFirst: boolean, signal: AbortSignal, guard: WorkGuard): Promise<void> {
    // A task that ran under another leader must not wait for its turn here.
    if (isFirst) {
      this.#empty.clear();
      this.#memories.clear();
    }
    const listed = await guard.search(() => this.#mountsWithTasks(), signal);
    if (listed === SET_ASIDE) return;
    const { due = [], others = [] } = Object.groupBy(listed.all, (entry) => {
      const isPunctual = listed.punctual.has(entry.uuid) && !this.#empty.has(entry.uuid);
      return guard.standingOf(workOf(entry)) !== "ordinary" || isPunctual ? "due" : "others";
    });
    for (const entry of [...due, ...this.#nextShare(others)]) {
      if (this.#running.has(entry.uuid)) continue;
      if (this.#running.size >= AT_ONCE) await Promise.race(this.#running.values());
      if (signal.aborted) return;
      const run = this.#runFor(entry, signal, guard).finally(() => this.#running.delete(entry.uuid));
      this.#running.set(entry.uuid, run);
    }
  }

  async #mountsWithTasks(): Promise<TaskMounts> {
    const { mounts, transactor, cache } = this.#options;
    cache.refresh();
    if (this.#listed) return this.#listed;
    const changes = this.#mountChanges;
    const { result } = await transactor.run(async (transaction): Promise<TaskMounts> => {
      const taskOf = (entry: MountEntry) => {
        const engine = mounts.engineOf(entry);
        return (engine?.forOptions?.(entry.options ?? {}) ?? engine)?.periodicTask;
      };
      const all = (await mounts.list(transaction, () => true)).filter(taskOf);
      const punctual = all.filter((entry) => !taskOf(entry)?.isDeferrable);
      return {
        all: all.toSorted((a, b) => (a.uuid < b.uuid ? -1 : 1)),
        punctual: new Set(punctual.map(({ uuid }) => uuid)),
      };
    });
    if (changes === this.#mountChanges) this.#listed = result;
    return result;
  }

  #nextShare(entries: readonly MountEntry[]): MountEntry[] {
    const size = Math.max(SHARE, Math.ceil(entries.length / MAX_ROUNDS));
    const next = entries.findIndex(({ uuid }) => uuid > this.#lastUuid);
    const from = Math.max(0, next);
    const share = [...entries.slice(from), ...entries.slice(0, from)].slice(0, size);
    this.#lastUuid = share.at(-1)?.uuid ?? this.#lastUuid;
    return share;
  }

  async #runFor(entry: MountEntry, signal: AbortSignal, guard: WorkGuard): Promise<void> {
    try {
      await guard.run([workOf(entry)], () => this.#runSteps(entry, signal));
    } catch (error) {
      if (signal.aborted) return;
      const fields = { mount: entry.path, error: String(error) };
      this.#options.logger.warn("a mount's periodic task failed; will retry", fields);
    }
  }

  async #runSteps(entry: MountEntry, signal: AbortSignal): Promise<void> {
    const key = mountKey(storedAt(entry).namespace, entry.path);
    const memory = this.#memories.get(key) ?? new Map();
    this.#memories.set(key, memory);
    let after: string | undefined;
    do {
      const step = { entry, after, memory };
      const { result } = await this.#options.transactor.run((transaction) => this.#step(step, transaction));
      after = result;
    } while (after !== undefined && !signal.aborted);
  }

  async #step({ entry, after, memory }: Step, transaction: Transaction): Promise<string | undefined> {
    const at = storedAt(entry);
    const { namespace } = at;
    const mount = this.#options.mounts.find(namespace, entry.path);
    const task = mount?.engine.periodicTask;
    if (!mount?.stored || !task || mount.entry.uuid !== entry.uuid) return undefined;
    if (after === undefined && !(await this.#hasData(transaction, entry))) return undefined;
    transaction.require(mount.stored.key, mount.stored.version);
    const owner = { namespace, accessor: entry.accessor };
    const views: TaskViews = {
      ...viewsOfMount(transaction, at, this.#options.cache),
      beginJob: (name: string, state: JsonObject = {}) => beginMountJob(transaction, owner, name, state),
      memory,
      noteRotation: (path) => transaction.note?.attributeRotation(entry, path),
      emitEvent(type, details) {
        const path = entry.path + details.dataPath;
        transaction.emitEvent(eventOfRequest({ path }, mount.entry, { type, ...details }));
      },
    };
    return task.step(mount.instance, views, after);
  }

  /** Nothing is due in an empty mount. */
  async #hasData(transaction: Transaction, entry: MountEntry): Promise<boolean> {
    const { namespace, uuid } = storedAt(entry);
    const has = async (area: KeyArea): Promise<boolean> =>
      (await transaction.keys(storageKey(area, namespace, `${uuid}/`), 1)).length > 0;
    const changes = this.#settingsChanges;
    const hasData = (await has("settings")) || (await has("logical"));
    if (hasData) this.#empty.delete(uuid);
    else if (changes === this.#settingsChanges) this.#empty.add(uuid);
    return hasData;
  }
}

function workOf(entry: MountEntry): Work {
  const { uuid, type, accessor } = entry;
  const name = () => ({
    subject: "the periodic task",
    place: { namespace: storedAt(entry).namespace, accessor },
  });
  return { id: uuid, family: type, name };
}

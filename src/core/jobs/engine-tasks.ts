// The source of the engines' periodic tasks, such as key rotations. Writes commit only while the mount is
// unchanged and this node leads, so a task need not stop immediately.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { AnyEngine, TaskViews } from "#sdk/logical/engine.ts";
import { type KeyArea, storageKey } from "#storage/key-areas.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { eventOfRequest } from "../state/event-record.ts";
import { type MountEntry, mountKey, storedAt } from "../state/mount-entry.ts";
import { beginMountJob } from "../state/mount-job.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";
import type { DueWork, WorkQueue, WorkRound, WorkSource } from "../state/work-source.ts";

/** Deferrable tasks and empty mounts per round, so that an idle node's cost does not grow with its mounts. */
const SHARE = 50;
/** The share grows if needed, so that each task runs at least once in this many rounds. */
const MAX_ROUNDS = 60;

interface MountsWithTasks {
  list(transaction: Transaction, has: (engine: AnyEngine) => boolean): Promise<readonly MountEntry[]>;
  engineOf(entry: MountEntry): AnyEngine | undefined;
  find(namespace: string, path: string): OpenMount | undefined;
}

export interface EngineTasksOptions extends Pick<CoreThread, "transactor" | "cache"> {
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

interface MountTask extends DueWork {
  readonly entry: MountEntry;
}

export class EngineTasks implements WorkSource<MountTask> {
  readonly name = "a mount's periodic task";
  readonly everyMs = 60_000;
  /** Tasks run concurrently, since some wait for external systems. */
  readonly limits = { perQueue: 8 };
  /** Each round retries. */
  readonly retry = { firstMs: 0, maxMs: 0 };
  readonly #options: EngineTasksOptions;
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

  async queues({ isFirst, isSuspect }: WorkRound): Promise<WorkQueue<MountTask>[]> {
    // A task that ran under another leader must not wait for its turn here.
    if (isFirst) {
      this.#empty.clear();
      this.#memories.clear();
    }
    const { all, punctual } = await this.#mountsWithTasks();
    const { due = [], others = [] } = Object.groupBy(all, (entry) =>
      (punctual.has(entry.uuid) && !this.#empty.has(entry.uuid)) || isSuspect(taskOf(entry))
        ? "due"
        : "others",
    );
    return [{ id: "mounts", pages: () => [[...due, ...this.#nextShare(others)].map(taskOf)] }];
  }

  async #mountsWithTasks(): Promise<TaskMounts> {
    const { mounts, transactor, cache } = this.#options;
    cache.refresh();
    if (this.#listed) return this.#listed;
    const changes = this.#mountChanges;
    const { result } = await transactor.run(async (transaction): Promise<TaskMounts> => {
      const periodicOf = (entry: MountEntry) => {
        const engine = mounts.engineOf(entry);
        return (engine?.forOptions?.(entry.options ?? {}) ?? engine)?.periodicTask;
      };
      const all = (await mounts.list(transaction, () => true)).filter(periodicOf);
      const punctual = all.filter((entry) => !periodicOf(entry)?.isDeferrable);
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

  async perform([{ entry }]: readonly [MountTask, ...MountTask[]], signal: AbortSignal): Promise<void> {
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

function taskOf(entry: MountEntry): MountTask {
  const { uuid, accessor } = entry;
  const name = () => ({
    subject: `the periodic task of ${entry.path}`,
    place: { namespace: storedAt(entry).namespace, accessor },
  });
  return { id: uuid, name, entry };
}

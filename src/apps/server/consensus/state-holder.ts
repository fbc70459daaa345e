// Owns the state store in use and replaces it by a snapshot of another node. All threads read the new store
// before the old one is closed.

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { DiskError } from "#storage/disk/disk.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { adoptStateDirectory, removeOtherStates, stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore, type StoreMemory } from "#storage/level/level-store.ts";
import { explainFailure, openChecked, StateMark } from "#storage/level/open-level.ts";
import { markUnsplit } from "#storage/level/split-keys.ts";
import { findTableDamage, TableCheck } from "#storage/level/table-damage.ts";
import { SPARE_NAMES } from "#storage/log/format/layout.ts";
import type { StagedState } from "#storage/ordered-log.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { READ_AGAIN, StateDamageError } from "#storage/storage-errors.ts";

const CACHE_BYTES = 64 * 1024 * 1024;
const DISK = new NodeDisk();

/** A complete and durable snapshot in a dedicated directory. */
export interface SnapshotDirectory extends StagedState {
  readonly directory: string;
}

export interface StateHolderOptions {
  readonly dataDirectory: string;
  readonly memory: StoreMemory;
  /** The state is a copy of what a shared store has. */
  readonly isCopy: boolean;
  /** Settles when all other threads read the new directory. */
  readonly notifyThreads: (directory: string) => Promise<unknown>;
}

export class StateHolder {
  readonly #options: StateHolderOptions;
  #store: LevelStore;
  /** Checks the tables as they were before opening; `undefined`: they cannot prove the state intact. */
  readonly tables: TableCheck | undefined;

  private constructor(options: StateHolderOptions, store: LevelStore, tables: TableCheck | undefined) {
    this.#options = options;
    this.#store = store;
    this.tables = tables;
  }

  /** @throws StateDamageError; Error when another process uses the directory */
  static async open(options: StateHolderOptions): Promise<StateHolder> {
    const { dataDirectory } = options;
    const directory = stateDirectory(dataDirectory);
    const tables = damageMark(directory).isSet ? undefined : TableCheck.begin(DISK, directory);
    try {
      const store = await openWithRoom(options);
      removeOtherStates(dataDirectory);
      return new StateHolder(options, store, tables);
    } catch (error) {
      tables?.close();
      throw error;
    }
  }

  get store(): LevelStore {
    return this.#store;
  }

  get directory(): string {
    return stateDirectory(this.#options.dataDirectory);
  }

  /** Adds the damaged file to a read error of the state, and records the damage for the next start. */
  explain(error: unknown): unknown {
    const { directory } = this;
    const explained = explainFailure(DISK, directory, error);
    if (!(explained instanceof StateDamageError)) return explained;
    noteDamage(directory);
    return this.#options.isCopy ? new StateDamageError(explained.reason, READ_AGAIN) : explained;
  }

  /** Awaits the recovery, which reads the state first. */
  async recovered<T extends { readonly isVerified: boolean }>(recovery: Promise<T>): Promise<T> {
    const start = await recovery.catch((error: unknown) => {
      throw this.explain(error);
    });
    if (start.isVerified) this.verified();
    return start;
  }

  /** The state matches its hash. */
  verified(): void {
    const { directory } = this;
    this.tables?.close();
    damageMark(directory).clear();
    new StateMark(DISK, directory, "UNCHECKED").clear();
  }

  install(staged: StagedState): Promise<StateMachine> {
    return this.adopt((staged as SnapshotDirectory).directory);
  }

  /** Adopts the directory that another thread builds from this state. @throws StateDamageError */
  async restore(building: Promise<string>): Promise<StateMachine> {
    const directory = await building.catch((error: unknown) => {
      // Errors lose their type between threads.
      const damage = findTableDamage(DISK, this.directory);
      throw damage === undefined ? error : new StateDamageError(damage);
    });
    return this.adopt(directory);
  }

  /** Makes the complete and durable content of `directory` the state in use. */
  async adopt(directory: string): Promise<StateMachine> {
    const { dataDirectory, memory, notifyThreads } = this.#options;
    const before = { store: this.#store, directory: stateDirectory(dataDirectory) };
    const store = await LevelStore.openNodeState(directory, CACHE_BYTES, memory);
    markUnsplit(DISK, directory);
    const machine = await StateMachine.open(store);
    adoptStateDirectory(dataDirectory, directory);
    this.tables?.close();
    this.#store = store;
    await notifyThreads(directory);
    await before.store.close();
    await rm(before.directory, { recursive: true, force: true });
    return machine;
  }

  close(): Promise<void> {
    this.tables?.close();
    return this.#store.close();
  }
}

function noteDamage(directory: string): void {
  try {
    damageMark(directory).set();
  } catch (error) {
    // The disk may be full or broken. Reporting the damage is more important than recording it.
    if (!(error instanceof DiskError)) throw error;
  }
}

function damageMark(directory: string): StateMark {
  return new StateMark(DISK, directory, "DAMAGED");
}

/**
 * LevelDB writes some files when it opens. If the disk is full, the log's empty spare segments make room. No
 * other process uses those: LevelDB takes its lock first.
 */
async function openWithRoom({ dataDirectory, memory }: StateHolderOptions): Promise<LevelStore> {
  const directory = stateDirectory(dataDirectory);
  const open = (): Promise<LevelStore> =>
    openChecked(DISK, { directory, cacheBytes: CACHE_BYTES, memory, mustExist: false });
  try {
    return await open();
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    for (const name of SPARE_NAMES) await rm(join(dataDirectory, "log", name), { force: true });
    return open();
  }
}

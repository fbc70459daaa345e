// Owns the state store in use and replaces it by a snapshot of another node. All threads read the new store
// before the old one is closed.

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { readPeers } from "#cluster/membership/peer-list.ts";
import { markUnsplit, mayHaveSplitKeys, repairSplitKeys } from "#migrations/disk/split-keys.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import { DiskError } from "#storage/disk/disk.ts";
import type { DiskRoom } from "#storage/disk/disk-room.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import {
  adoptStateDirectory,
  keepDamagedState,
  removeOtherStates,
  removeState,
  requireNamedState,
  stateDirectory,
} from "#storage/disk/state-directory.ts";
import { BLOCK_CACHE_BYTES, LevelStore, type StoreMemory } from "#storage/level/level-store.ts";
import { explainFailure, openChecked, readMarks, StateMark } from "#storage/level/open-level.ts";
import { type OpenPlan, planOpen } from "#storage/level/plan-open.ts";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { requireNoRepair, takeRepairLock } from "#storage/level/repair-lock.ts";
import { findTableDamage, TableCheck } from "#storage/level/table-damage.ts";
import { SPARE_NAMES } from "#storage/log/format/layout.ts";
import type { StagedState } from "#storage/ordered-log.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { READ_AGAIN, StateDamageError } from "#storage/storage-errors.ts";
import type { TableSteps } from "./level-state-port.ts";
import { retryWhileFull, tableBytes } from "./state-room.ts";

const DISK = new NodeDisk();
/** About 0.1 s. Further tables are checked while the node already votes. */
const TABLES_BEFORE_OPENING = 64;

/** A complete and durable snapshot in a dedicated directory. */
export interface SnapshotDirectory extends StagedState {
  readonly directory: string;
}

export interface StateHolderOptions {
  readonly dataDirectory: string;
  readonly room: DiskRoom;
  readonly memory: StoreMemory;
  /** The state is a copy of what a shared store has. */
  readonly isCopy: boolean;
  /** Settles when all other threads read the new directory. */
  readonly notifyThreads: (directory: string) => Promise<unknown>;
}

type Held =
  /** `isSuspect`: a clean shutdown does not show that the state is intact. */
  | { readonly kind: "open"; readonly store: LevelStore; readonly isSuspect: boolean }
  | { readonly kind: "unopened"; readonly damage: StateDamageError; readonly lock: AsyncDisposable };

export class StateHolder {
  readonly #options: StateHolderOptions;
  #held: Held;
  /** Checks the tables as they were before opening; `undefined`: they cannot prove the state intact. */
  tables: TableSteps | undefined;

  private constructor(options: StateHolderOptions, held: Held, tables?: TableSteps) {
    this.#options = options;
    this.#held = held;
    this.tables = tables;
  }

  /**
   * A node with peers accepts no damage, since it can repair it. It gets a holder whose `store` throws.
   * @throws StateDamageError without peers; Error when another process uses the directory
   */
  static async open(options: StateHolderOptions): Promise<StateHolder> {
    const { dataDirectory } = options;
    const directory = stateDirectory(dataDirectory);
    await requireNoRepair(dataDirectory);
    const plan = planOpen({
      hasPeers: readPeers(dataDirectory).length > 0,
      mayHaveSplitKeys: mayHaveSplitKeys(DISK, directory),
      ...readMarks(DISK, directory),
    });
    const tables = plan.beforeServing === "checksums" ? beginTableCheck(directory, plan) : undefined;
    try {
      requireNamedState(dataDirectory);
      const hasUnchecked =
        plan.beforeOpening === "first-tables" && tables !== undefined && !checkSome(tables);
      const store = await openWithRoom(options, plan);
      removeOtherStates(dataDirectory);
      const isSuspect = hasUnchecked || plan.rewritesSplitKeys;
      return new StateHolder(options, { kind: "open", store, isSuspect }, tables);
    } catch (damage) {
      tables?.close();
      if (plan.onDamage === "exit" || !(damage instanceof StateDamageError)) throw damage;
      const lock = await takeRepairLock(dataDirectory);
      removeOtherStates(dataDirectory);
      return new StateHolder(options, { kind: "unopened", damage, lock });
    }
  }

  /** @throws StateDamageError if it could not be opened */
  get store(): LevelStore {
    if (this.#held.kind === "unopened") throw this.#held.damage;
    return this.#held.store;
  }

  get directory(): string {
    return stateDirectory(this.#options.dataDirectory);
  }

  /** Adds the damaged file to a read error of the state, and records the damage for the next start. */
  explain(error: unknown): unknown {
    const { directory } = this;
    const explained = explainFailure(DISK, directory, error);
    if (!(explained instanceof StateDamageError)) return explained;
    this.noteDamage();
    return this.#options.isCopy ? new StateDamageError(explained.reason, READ_AGAIN) : explained;
  }

  /** The next start verifies everything before it serves. */
  noteDamage(): void {
    try {
      damageMark(this.directory).set();
    } catch (error) {
      // The disk may be full or broken. Reporting the damage is more important than recording it.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /** Awaits the recovery, which reads the state first. */
  async recovered(recovery: Promise<NodeStart>): Promise<NodeStart> {
    const start = await recovery.catch((error: unknown) => {
      throw this.explain(error);
    });
    // A mismatch would stop a sole member that worked before its upgrade. `verify` reports it instead.
    const isSuspect = this.#held.kind === "open" && this.#held.isSuspect;
    if (isSuspect && allMembers(start.membership).length > 1) return { ...start, isVerified: false };
    if (start.isVerified) this.verified();
    return start;
  }

  /** The state matches its hash. */
  verified(): void {
    const { directory } = this;
    this.tables?.close();
    this.#held = { kind: "open", store: this.store, isSuspect: false };
    damageMark(directory).clear();
    new StateMark(DISK, directory, "UNCHECKED").clear();
  }

  install(staged: StagedState): Promise<StateMachine> {
    return this.adopt((staged as SnapshotDirectory).directory);
  }

  /** Adopts the directory that another thread builds from this state. @throws StateDamageError */
  async restore(building: Promise<string | undefined>): Promise<StateMachine> {
    const directory = await building.catch((error: unknown) => {
      // Errors lose their type between threads.
      const damage = findTableDamage(DISK, this.directory);
      throw damage === undefined ? error : new StateDamageError(damage);
    });
    if (directory === undefined) throw new StateDamageError("this node lacks the snapshot that was restored");
    return this.adopt(directory);
  }

  /** Makes the complete and durable content of `directory` the state in use. */
  async adopt(directory: string, replaced: "delete" | "keep" = "delete"): Promise<StateMachine> {
    const { dataDirectory, memory, notifyThreads } = this.#options;
    const before = { held: this.#held, directory: stateDirectory(dataDirectory) };
    const patiently = <T>(step: () => T | Promise<T>): Promise<T> =>
      retryWhileFull(
        async () => step(),
        () => tableBytes(directory),
        this.#options,
      );
    const store = await patiently(() => LevelStore.openNodeState(directory, BLOCK_CACHE_BYTES, memory));
    await patiently(() => markUnsplit(DISK, directory));
    const machine = await StateMachine.open(store);
    await patiently(() => adoptStateDirectory(dataDirectory, directory));
    this.tables?.close();
    this.tables = undefined;
    this.#held = { kind: "open", store, isSuspect: false };
    await notifyThreads(directory);
    await release(before.held);
    if (replaced === "keep") await keepDamagedState(dataDirectory, before.directory);
    // Deleting gigabytes takes seconds, for which requests need not wait. The next start deletes the rest.
    else removeState(before.directory).catch(() => {});
    return machine;
  }

  close(): Promise<void> {
    this.tables?.close();
    return release(this.#held);
  }
}

async function release(held: Held): Promise<void> {
  await (held.kind === "open" ? held.store : held.lock)[Symbol.asyncDispose]();
}

function beginTableCheck(directory: string, { onDamage }: OpenPlan): TableCheck | undefined {
  return TableCheck.begin(DISK, directory, {
    onDamage,
    isCompactionVerified: WHY_READS_ARE_UNVERIFIED === undefined,
  });
}

/** @returns whether that covered all tables */
function checkSome(tables: TableSteps): boolean {
  for (let count = 0; count < TABLES_BEFORE_OPENING; count++) if (tables.step()) return true;
  return false;
}

function damageMark(directory: string): StateMark {
  return new StateMark(DISK, directory, "DAMAGED");
}

/**
 * LevelDB writes some files when it opens. If the disk is full, the log's empty spare segments make room. No
 * other process uses those: LevelDB takes its lock first.
 */
async function openWithRoom(
  { dataDirectory, memory }: StateHolderOptions,
  plan: OpenPlan,
): Promise<LevelStore> {
  const directory = stateDirectory(dataDirectory);
  const open = (): Promise<LevelStore> =>
    openChecked(
      DISK,
      { directory, cacheBytes: BLOCK_CACHE_BYTES, memory, mustExist: false },
      plan,
      repairSplitKeys,
    );
  try {
    return await open();
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    for (const name of SPARE_NAMES) await rm(join(dataDirectory, "log", name), { force: true });
    return open();
  }
}

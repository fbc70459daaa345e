// The state machine's port to LevelDB, which also handles a full or nearly full disk.
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { SpaceReclaim } from "#storage/disk/space-reclaim.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { TableCheck } from "#storage/level/table-damage.ts";
import type { StagedState } from "#storage/ordered-log.ts";
import type { RestoreEntry, StatePort, StateScan } from "#storage/replicated/state/state-port.ts";
import { isStaging } from "#storage/snapshot/restore-progress.ts";
import { LAST_OWN_KEY, type RawRecord, type StateWrite } from "#storage/state/applied-state.ts";
import type { StateMachine } from "#storage/state/state-machine.ts";
import { awaitCompactions, retryWhileFull, type StateDisk, tableBytes, withRoom } from "./state-room.ts";

/** A background scan pauses for this many times the duration of its work. */
const CALM_FACTOR = 4;
const MAX_CALM_MS = 100;
const FLUSH_AGAIN_MS = 200;

/** For callers that must not get a response any more. */
const NEVER = new Promise<never>(() => {});

export type TableSteps = Pick<TableCheck, "step" | "close">;

export interface LevelStatePortOptions {
  readonly store: () => LevelStore;
  /** Checks the store's tables; `undefined`: they cannot prove that the state is intact. */
  readonly tables?: TableSteps | undefined;
  readonly disk: StateDisk;
  /** Replaces the store's content by a staged snapshot. */
  readonly install: (staged: StagedState) => Promise<StateMachine>;
  /** A record of a restore has changed. */
  readonly prepareRestore: () => void;
  /** Replaces the store's content by that of an archive. */
  readonly restore: (entry: RestoreEntry) => Promise<StateMachine>;
  /** Runs the node's turn. Called after each callback. */
  readonly work: () => void;
  /** Records a write for the metrics. */
  readonly written: (tookMs: number) => void;
  /** The store or a callback failed: the node must stop. */
  readonly fail: (error: unknown) => void;
}

/** Turns promises into callbacks: the state machine has no `await` between two steps. */
export class LevelStatePort implements StatePort {
  readonly #options: LevelStatePortOptions;
  readonly #reclaim: SpaceReclaim;
  #flushing: Promise<void> = Promise.resolve();
  #replacing: Promise<unknown> = Promise.resolve();
  #isReplacing = false;
  #isAbandoned = false;

  constructor(options: LevelStatePortOptions) {
    this.#options = options;
    this.#reclaim = new SpaceReclaim({
      sizeOf: (key) => this.getRaw(key)?.length ?? 0,
      compact: (ended) => this.#compact(ended),
    });
  }

  /** Called at each tick while the state is complete. */
  tick(nowMs: number): void {
    this.#reclaim.tick(this.#options.disk.room.level, nowMs);
  }

  /** No callback follows. Resolves when the store may be closed. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    await Promise.allSettled([this.#flushing, this.#replacing]);
  }

  getRaw(key: string): Uint8Array | undefined {
    return this.#options.store().getRaw(key);
  }

  write(batch: readonly StateWrite[], done: () => void): void {
    const { store, disk, written } = this.#options;
    const startedMs = performance.now();
    this.#reclaim.note(disk.room.level, batch);
    this.#then(
      retryWhileFull(
        () => (this.#isAbandoned ? NEVER : store().write(batch)),
        () => sizeOf(batch),
        disk,
      ),
      () => {
        written(performance.now() - startedMs);
        if (batch.some(({ key }) => isStaging(key))) this.#options.prepareRestore();
        done();
      },
    );
  }

  flush(done: () => void): void {
    this.#then(this.#flushWhenPossible(), done);
  }

  /** Another program may take the last inode between the check for room and the flush. */
  async #flushWhenPossible(): Promise<void> {
    while (!this.#isAbandoned) {
      try {
        return await this.#writeTable((store) => store.flush());
      } catch (error) {
        if (!isNoSpace(error)) throw error;
      }
      await delay(FLUSH_AGAIN_MS);
    }
  }

  #compact(ended: () => void): void {
    const { store, disk } = this.#options;
    const isInUse = (): boolean => !this.#isAbandoned && !this.#isReplacing;
    // A store that fails reports it at its next write.
    awaitCompactions(() => isInUse() && store().hasCompactionBacklog, disk)
      .then(() => (isInUse() ? this.#writeTable((one) => one.compact()) : undefined))
      .then(ended, ended);
  }

  /** Runs work that begins with a flush. The store is not closed meanwhile (see `#replace`). */
  #writeTable(work: (store: LevelStore) => Promise<void>): Promise<void> {
    const { store, disk } = this.#options;
    const writing = withRoom(
      () => work(store()),
      () => tableBytes(store().directory),
      disk,
    );
    this.#flushing = Promise.allSettled([this.#flushing, writing]).then(() => {});
    return writing;
  }

  /** Damage is not fatal here, since a replay may write these records again. The scan decides. */
  check(done: (isSound: boolean) => void): void {
    this.#then(compareAll(this.#options.tables), done);
  }

  scan(isUrgent: () => boolean): StateScan {
    const store = this.#options.store();
    const pages = store.rawPages("", LAST_OWN_KEY)[Symbol.asyncIterator]();
    // The first page fixes the content of all pages. LevelDB reads each while the one before is hashed.
    let upcoming = pages.next();
    let givenAtMs = performance.now();
    const page = async (): Promise<readonly RawRecord[]> => {
      const workedMs = performance.now() - givenAtMs;
      if (!isUrgent()) await delay(Math.min(workedMs * CALM_FACTOR, MAX_CALM_MS));
      const found = await upcoming;
      givenAtMs = performance.now();
      if (found.done) return [];
      upcoming = pages.next();
      // If it fails, the call that awaits it reports the error. Nothing awaits it once the store is closed.
      upcoming.catch(() => {});
      return found.value;
    };
    // Installing another state closes this store, and then nothing waits for the rest of the scan.
    const failed = (error: unknown) => (this.#options.store() === store ? Promise.reject(error) : NEVER);
    return { next: (done) => this.#then(page().catch(failed), done) };
  }

  restore(entry: RestoreEntry, done: (machine: StateMachine) => void): void {
    this.#replace(() => this.#options.restore(entry), done);
  }

  install(staged: StagedState, done: (machine: StateMachine) => void): void {
    this.#replace(() => this.#options.install(staged), done);
  }

  /** Waits for LevelDB's work to finish before the store is closed. */
  #replace(execute: () => Promise<StateMachine>, done: (machine: StateMachine) => void): void {
    this.#isReplacing = true;
    const replacing = this.#flushing.then(execute).finally(() => {
      this.#isReplacing = false;
    });
    this.#replacing = replacing;
    this.#then(replacing, done);
  }

  #then<T>(promise: Promise<T>, done: (value: T) => void): void {
    promise
      .then((value) => {
        if (this.#isAbandoned) return;
        done(value);
        this.#options.work();
      })
      .catch((error: unknown) => {
        if (!this.#isAbandoned) this.#options.fail(error);
      });
  }
}

function sizeOf(batch: readonly StateWrite[]): number {
  return batch.reduce((sum, { key, value }) => sum + 3 * key.length + (value?.length ?? 0), 0);
}

/** One table per turn of the event loop. */
async function compareAll(tables: TableSteps | undefined): Promise<boolean> {
  if (tables === undefined) return false;
  try {
    for (;;) {
      const areWhole = tables.step();
      if (areWhole !== undefined) return areWhole;
      await nextTurn();
    }
  } finally {
    tables.close();
  }
}

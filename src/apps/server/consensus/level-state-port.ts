// The state machine's port to LevelDB, which also handles a full or nearly full disk.
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { type DiskSpaceLevel, diskSpaceOf, isNoSpace } from "#storage/disk/disk-space.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { TableCheck } from "#storage/level/table-damage.ts";
import type { StagedState } from "#storage/ordered-log.ts";
import type { RestoreEntry, StatePort, StateScan } from "#storage/replicated/state/state-port.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { LAST_OWN_KEY, type RawRecord, type StateWrite } from "#storage/state/applied-state.ts";
import type { StateMachine } from "#storage/state/state-machine.ts";

const AGAIN_MS = 50;
/** Room for LevelDB's newest writes, and for those that arrive while they are written. */
const TABLE_BYTES = 12 * 1024 * 1024;
/** Below this, LevelDB cannot write either. */
const WRITE_BYTES = 1024 * 1024;
/** After a failed table write, LevelDB may reject writes even with free space, until reopened. */
const MAX_TRIES_WITH_ROOM = 40;
const REOPEN = "the disk was full during a compaction of the state store; restart this node: no data is lost";

/** Waits until the disk has room for the table of a flush: LevelDB cannot continue after a failed one. */
async function waitForTableSpace({ dataDirectory }: DiskView): Promise<void> {
  while ((await freeBytesAt(dataDirectory)) < TABLE_BYTES) await delay(AGAIN_MS);
}

/**
 * Repeats a write to LevelDB while the disk is full: the node frees its reserve file within a second. That is
 * safe, since a write is a set of plain puts and deletes.
 * @throws the error of `write` if it has another cause
 */
export async function retryWhileFull(
  write: () => Promise<void>,
  disk: Pick<DiskView, "hasRoom">,
): Promise<void> {
  for (let triesWithRoom = 0; ; ) {
    try {
      return await write();
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      if (triesWithRoom >= MAX_TRIES_WITH_ROOM) throw new Error(REOPEN, { cause: error });
    }
    if (await disk.hasRoom()) triesWithRoom++;
    await delay(AGAIN_MS);
  }
}

interface SpaceReclaimOptions {
  /** How many batches the store has written. */
  readonly writes: () => number;
  readonly compact: () => Promise<void>;
}

const MIN_PAUSE_MS = 2000;
const PAUSE_FACTOR = 10;

/** Makes LevelDB drop deleted records while disk space is short, for a tenth of the time at most. */
class SpaceReclaim {
  readonly #options: SpaceReclaimOptions;
  #compacted = 0;
  #startedAtMs = 0;
  #nextAtMs = 0;
  #isInProgress = false;

  constructor(options: SpaceReclaimOptions) {
    this.#options = options;
  }

  /** Called at each tick while space is short. */
  tick(nowMs: number): void {
    const { writes, compact } = this.#options;
    if (this.#isInProgress) {
      this.#nextAtMs = nowMs + Math.max(MIN_PAUSE_MS, (nowMs - this.#startedAtMs) * PAUSE_FACTOR);
      return;
    }
    if (writes() === this.#compacted || nowMs < this.#nextAtMs) return;
    this.#isInProgress = true;
    this.#startedAtMs = nowMs;
    this.#compacted = writes();
    const ended = (): void => {
      this.#isInProgress = false;
    };
    // A store that fails reports it at its next write.
    compact().then(ended, ended);
  }
}

/** A background scan pauses for this many times the duration of its work. */
const CALM_FACTOR = 4;
const MAX_CALM_MS = 100;

/** For callers that must not get a response any more. */
const NEVER = new Promise<never>(() => {});

export type TableSteps = Pick<TableCheck, "step" | "close">;

export interface LevelStatePortOptions {
  readonly store: () => LevelStore;
  /** Checks the store's tables; `undefined`: they cannot prove that the state is intact. */
  readonly tables?: TableSteps | undefined;
  readonly disk: DiskView;
  /** Replaces the store's content by a staged snapshot. */
  readonly install: (staged: StagedState) => Promise<StateMachine>;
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
  #writes = 0;
  #isAbandoned = false;

  constructor(options: LevelStatePortOptions) {
    this.#options = options;
    this.#reclaim = new SpaceReclaim({ writes: () => this.#writes, compact: () => this.#compact() });
  }

  /** Called at each tick while the state is complete. */
  tick(nowMs: number): void {
    const { disk } = this.#options;
    if (disk.room() === "short" && disk.isSafe()) this.#reclaim.tick(nowMs);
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
    this.#writes++;
    this.#then(
      retryWhileFull(() => (this.#isAbandoned ? NEVER : store().write(batch)), disk),
      () => {
        written(performance.now() - startedMs);
        done();
      },
    );
  }

  flush(done: () => void): void {
    const { store, disk } = this.#options;
    this.#flushing = waitForTableSpace(disk).then(() => retryWhileFull(() => store().flush(), disk));
    this.#then(this.#flushing, done);
  }

  /** Counts as a flush, so that the store is not closed meanwhile (see `#replace`). */
  #compact(): Promise<void> {
    const compacting = this.#options.store().compact();
    this.#flushing = Promise.allSettled([this.#flushing, compacting]).then(() => {});
    return compacting;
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
    const replacing = this.#flushing.then(execute);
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

export interface DiskView {
  readonly dataDirectory: string;
  room(): DiskSpaceLevel;
  /** Whether a write would succeed, even if the disk watch is off. */
  hasRoom(): Promise<boolean>;
  /** Whether there is room to rewrite tables. */
  isSafe(): boolean;
}

/** Reads what the main thread's DiskWatch saw last. */
export function diskView(status: NodeStatus, dataDirectory: string): DiskView {
  const room = (): DiskSpaceLevel => diskSpaceOf(status.get("diskRoom"));
  return {
    dataDirectory,
    room,
    hasRoom: async () => room() !== "none" && (await freeBytesAt(dataDirectory)) >= WRITE_BYTES,
    isSafe: () => status.get("diskIsSafe") === 1,
  };
}

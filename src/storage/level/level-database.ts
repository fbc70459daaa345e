// The only module that touches LevelDB's binding. It keeps one rule, without which compaction can resurrect
// deleted records (docs/decisions/leveldb.md): no table holds a write that is newer than an open snapshot.
//
// 1. A snapshot is open only inside `iterator`, and is counted in memory that all threads share.
// 2. Batches and flushes take turns, and a turn starts only while no snapshot is open.
// 3. LevelDB moves a batch from its memtable to a table only in a later turn.
import "./read-protection.ts";
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { Level } from "level";
import { isCorruption } from "#lib/base/is-corruption.ts";
import { freeDeadBuffers } from "#lib/process/garbage-collector.ts";
import { MAX_KEY_BYTES } from "../kv-store.ts";
import type { RawRecord, StateWrite } from "../state/applied-state.ts";
import { StateDamageError } from "../storage-errors.ts";
import { requireBindingVersion } from "./native-binding.ts";

/** The type of Level in Node; the browser's has no compactRange, so the package's type omits it. */
type Binding = Level<string, Uint8Array> & {
  compactRange(start: string, end: string): Promise<void>;
  getProperty(name: string): string;
};
type BindingSnapshot = ReturnType<Binding["snapshot"]>;

export interface DatabaseOptions {
  /** A directory that is private to this store. */
  directory: string;
  cacheBytes: number;
  /**
   * Block size of new tables. LevelDB keeps the block index of a thousand tables in memory: larger blocks
   * shrink it, but slow down single reads. Default: 4 KiB.
   */
  blockBytes?: number;
  /** Size of the memtable, and of compacted tables. Default: 8 MiB and 2 MiB. */
  tableBytes?: number;
  /** Never create a database: other threads open the one that the writer created. */
  mustExist: boolean;
  /** Reads corrupt blocks as they are, so that a salvage finds their intact records. */
  isSalvage?: true;
  /** A flush or compaction that finds no space waits for it, instead of failing all later writes. */
  waitsForSpace?: true;
}

export interface Walk {
  readonly from: string;
  /** The first key after the range; `undefined`: there is none. */
  readonly before?: string | undefined;
  /** The caller needs no more records. The stock binding reports errors only at the end of a range. */
  readonly limit?: number;
  /** The values of the records are then meaningless. */
  readonly isKeysOnly?: boolean;
  /** From the end of the range. Views do not support it. */
  readonly isReverse?: boolean;
  /** A read returns once it has this many bytes. */
  readonly readBytes: number;
}

export interface RecordIterator {
  seek(key: string): void;
  /** An empty page is the end. */
  nextv(count: number): Promise<RawRecord[]>;
  close(): Promise<void>;
}

export interface IteratorSource {
  iterator(walk: Walk): RecordIterator;
}

export const SNAPSHOT_COUNT_BYTES = Int32Array.BYTES_PER_ELEMENT;

// Ciphertext does not compress; a larger write buffer makes fewer, larger tables, and two are in memory.
const WRITE_BUFFER_BYTES = 8 * 1024 * 1024;
const TABLE_BYTES = 2 * 1024 * 1024;
const BLOCK_BYTES = 4096;
/** Restores and state transfers write batches this large, and ordinary requests seldom do. */
const BULK_BYTES = 32 * 1024;
/** An iterator calls these around each read, and `ref` throws once its snapshot is closed. */
const UNCOUNTED = { ref(): void {}, unref(): void {} };

export class LevelDatabase implements IteratorSource {
  readonly #binding: Binding;
  readonly #snapshots: Int32Array;
  #lastTurn: Promise<unknown> = Promise.resolve();

  private constructor(binding: Binding, snapshots: SharedArrayBuffer) {
    this.#binding = binding;
    this.#snapshots = new Int32Array(snapshots);
  }

  /**
   * @param snapshots shared by all threads that read while one writes
   * @throws StateDamageError; Error when another process uses the directory, or the binding is unsuitable
   */
  static async open(options: DatabaseOptions, snapshots: SharedArrayBuffer): Promise<LevelDatabase> {
    requireBindingVersion();
    const binding = new Level(options.directory, {
      keyEncoding: "utf8",
      valueEncoding: "view",
      compression: false,
      multithreading: true,
      createIfMissing: !options.mustExist,
      cacheSize: options.cacheBytes,
      blockSize: options.blockBytes ?? BLOCK_BYTES,
      writeBufferSize: options.tableBytes ?? WRITE_BUFFER_BYTES,
      maxFileSize: options.tableBytes ?? TABLE_BYTES,
      // The stock binding ignores these options.
      ...{ verifyTables: !options.isSalvage, waitsForSpace: options.waitsForSpace === true },
    }) as Binding;
    await binding.open().catch((error: unknown) => {
      throw openError(options.directory, error);
    });
    const database = new LevelDatabase(binding, snapshots);
    try {
      await database.#requireKnownBinding();
      // classic-level cuts a key whose last character does not fit its reused buffer: make that buffer
      // larger than any key.
      binding.getSync("\u0000".repeat(MAX_KEY_BYTES * 3 + 64));
      return database;
    } catch (error) {
      await binding.close();
      throw error;
    }
  }

  /** Tables that no compaction has merged yet. */
  get level0Tables(): number {
    return Number(this.#binding.getProperty("leveldb.num-files-at-level0"));
  }

  /** Unlike the binding's asynchronous reads, this opens no snapshot. */
  get(key: string): Uint8Array | undefined {
    return this.#binding.getSync(key);
  }

  /** The records as they are now. It may stay open for long. */
  iterator(walk: Walk): RecordIterator {
    return this.#pin(walk, (snapshot) => snapshot);
  }

  /** @param around runs in the batch's turn, and calls `write` once */
  write(batch: readonly StateWrite[], around: (write: () => Promise<void>) => Promise<void>): Promise<void> {
    if (batch.reduce((bytes, { value }) => bytes + (value?.length ?? 0), 0) >= BULK_BYTES) freeDeadBuffers();
    const operations = batch.map(({ key, value }) =>
      value === undefined ? { type: "del" as const, key } : { type: "put" as const, key, value },
    );
    return this.#inTurn(() => around(() => this.#binding.batch(operations)));
  }

  /**
   * Writes the memtable to a synced table, then compacts the range. Batches wait only until LevelDB has
   * replaced the memtable, which shows as a new log file.
   * @returns false if LevelDB could not create that file, and wrote nothing. It reports no error then
   */
  async compact(first: string, last: string): Promise<boolean> {
    let compacting: Promise<void> | undefined;
    let hasBegun = true;
    await this.#inTurn(async () => {
      const before = (await this.#newestLog()) || Number.POSITIVE_INFINITY;
      compacting = this.#binding.compactRange(first, last);
      const ended = Promise.allSettled([compacting]);
      while ((await this.#newestLog()) <= before) {
        if (!(await Promise.race([ended, delay(1)]))) continue;
        hasBegun = (await this.#newestLog()) !== before;
        return;
      }
    });
    await compacting;
    return hasBegun;
  }

  async close(): Promise<void> {
    await this.#lastTurn;
    await this.#binding.close();
  }

  /**
   * The binding's iterators hold an implicit snapshot unless they get an explicit one. LevelDB's iterator
   * needs it only to start, and then keeps its own tables, so the snapshot is released immediately.
   */
  #pin(walk: Walk, observe: (snapshot: BindingSnapshot) => BindingSnapshot): RecordIterator {
    Atomics.add(this.#snapshots, 0, 1);
    let snapshot: BindingSnapshot | undefined;
    try {
      snapshot = observe(Object.assign(this.#binding.snapshot(), UNCOUNTED));
      return this.#binding.iterator({
        gte: walk.from,
        ...(walk.before !== undefined && { lt: walk.before }),
        limit: walk.limit ?? Number.POSITIVE_INFINITY,
        values: !walk.isKeysOnly,
        // The binding creates a value even then, and an empty buffer costs more than its key.
        ...(walk.isKeysOnly && { valueEncoding: "utf8" }),
        reverse: walk.isReverse === true,
        snapshot,
        fillCache: false,
        highWaterMarkBytes: walk.readBytes,
      });
    } finally {
      void snapshot?.close();
      Atomics.sub(this.#snapshots, 0, 1);
      Atomics.notify(this.#snapshots, 0);
    }
  }

  /** `#pin` relies on behavior that the binding does not document, and an installation may replace it. */
  async #requireKnownBinding(): Promise<void> {
    const steps: string[] = [];
    const iterator = this.#pin({ from: "\u{10ffff}", readBytes: 1 }, (snapshot) => traced(snapshot, steps));
    steps.push("returned");
    await iterator.nextv(1).catch((error: unknown) => {
      if (!isCorruption(error)) steps.push(String(error));
    });
    await iterator.close();
    if (steps.join() === "passed,released,returned") return;
    throw new Error(
      `the installed LevelDB binding does not release snapshots as expected (${steps.join(", ")}), which can corrupt the state: reinstall Coffer with classic-level 3.0.0 and abstract-level 3.1`,
    );
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#lastTurn.then(async () => {
      // A snapshot lasts microseconds, unless its thread is preempted.
      for (let open = Atomics.load(this.#snapshots, 0); open > 0; open = Atomics.load(this.#snapshots, 0))
        if (Atomics.wait(this.#snapshots, 0, open, 1) === "timed-out") await nextTurn();
      return work();
    });
    this.#lastTurn = done.catch(() => {});
    return done;
  }

  /** 0 if the directory cannot be read: the turn then lasts for the whole compaction. */
  async #newestLog(): Promise<number> {
    const names = await readdir(this.#binding.location).catch((): string[] => []);
    return Math.max(0, ...names.filter((name) => /^\d+\.log$/.test(name)).map(parseFloat));
  }
}

/** Reads no data: with these options, LevelDB gives up right after locking. @throws Error if it is in use */
export async function requireUnlocked(directory: string): Promise<void> {
  if (!existsSync(directory)) return;
  await new Level(directory, { createIfMissing: false, errorIfExists: true }).open().catch((error: Error) => {
    if (Object(error.cause).code === "LEVEL_LOCKED") throw openError(directory, error);
  });
}

/** Lists all readable tables in a new manifest. Afterward, only iterators return the newest versions. */
export function rebuildManifest(directory: string): Promise<void> {
  return (Level as unknown as { repair(directory: string): Promise<void> }).repair(directory);
}

/** Records when the snapshot's native handle is passed to an iterator, and when it is released. */
function traced(snapshot: BindingSnapshot, steps: string[]): BindingSnapshot {
  const key = Object.getOwnPropertySymbols(snapshot).find(({ description }) => description === "context");
  const release: unknown = Reflect.get(snapshot, "_close");
  if (key === undefined || typeof release !== "function") return snapshot;
  const handle: unknown = Reflect.get(snapshot, key);
  let step = "passed";
  const get = (): unknown => {
    steps.push(step);
    return handle;
  };
  const close = (): unknown => {
    step = "released";
    return release.call(snapshot);
  };
  return Object.defineProperties(snapshot, { [key]: { get }, _close: { value: close } });
}

/** Explains to an operator why LevelDB cannot open a directory; its own error only says that it failed. */
function openError(directory: string, error: unknown): Error {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
  const message = cause instanceof Error ? cause.message : String(cause);
  if (code === "LEVEL_LOCKED") return new Error(`the state store ${directory} is in use by another process`);
  // A file that another one refers to is missing, or its name is damaged.
  const isDamage = code === "LEVEL_CORRUPTION" || message.endsWith("No such file or directory");
  if (isDamage) return new StateDamageError(`${directory} cannot be opened: ${message}`);
  return new Error(`the state store ${directory} cannot be opened: ${message}`);
}

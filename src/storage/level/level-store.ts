// Applied state in LevelDB. One thread writes; every thread reads its own handle of the same database,
// synchronously, since the tables are mapped into memory. Damage that LevelDB does not report is found by the
// set hash, not here.
import { Level } from "level";
import { assert } from "#lib/base/assert.ts";
import { DiskError } from "../disk/disk.ts";
import { freeBytesAt } from "../disk/free-bytes.ts";
import {
  type ChildRange,
  type EntryRange,
  type KeyRange,
  type KvSnapshot,
  type KvStore,
  MAX_KEY_BYTES,
  type StoredValue,
} from "../kv-store.ts";
import type { RawRecord, StateStore, StateWrite } from "../state/applied-state.ts";
import { decodeStored } from "../state/stored-value.ts";
import { StateDamageError } from "../storage-errors.ts";
import {
  childrenOf,
  entriesOf,
  keysOf,
  type LevelDatabase,
  type LevelReadOptions,
  type PageSize,
  pagesOf,
  upTo,
} from "./level-ranges.ts";
import { RecordSnapshot } from "./record-snapshot.ts";
import { openShared } from "./shared-handles.ts";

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

export interface LevelStoreOptions {
  /** A directory that is private to this store. */
  directory: string;
  cacheBytes: number;
  /**
   * Block size of new tables. LevelDB keeps the block index of a thousand tables in memory: larger blocks
   * shrink it, but slow down single reads. Default: 4 KiB.
   */
  blockBytes?: number;
  /** Never create a database: other threads open the one that the writer created. */
  mustExist: boolean;
  /** Writes fail with ENOSPC once the disk has less free space than this. Default: 0. */
  leavesBytes?: number;
  /**
   * Only for the state of a running node, whose consensus thread opens it first and closes it last. Any other
   * order would crash the process (shared-handles.ts). Default: handles may close in any order.
   */
  isNodeState?: true;
}

/** About a millisecond of hashing. The thread yields after each page. */
const SCAN_PAGE: PageSize = { bytes: 256 * 1024, records: 1000 };
// Ciphertext does not compress; a larger write buffer makes fewer, larger tables, and two are in memory.
const WRITE_BUFFER_BYTES = 8 * 1024 * 1024;

const BLOCK_BYTES = 4096;

async function openDatabase(options: LevelStoreOptions): Promise<LevelDatabase> {
  const database = new Level(options.directory, {
    keyEncoding: "utf8",
    valueEncoding: "view",
    compression: false,
    multithreading: true,
    createIfMissing: !options.mustExist,
    cacheSize: options.cacheBytes,
    blockSize: options.blockBytes ?? BLOCK_BYTES,
    writeBufferSize: WRITE_BUFFER_BYTES,
  }) as LevelDatabase;
  await database.open().catch((error: unknown) => {
    throw openError(options.directory, error);
  });
  // classic-level cuts a key whose last character does not fit its reused buffer: make that buffer larger
  // than any key.
  database.getSync("\u0000".repeat(MAX_KEY_BYTES * 3 + 64));
  return database;
}

export class LevelStore implements KvStore, StateStore, AsyncDisposable {
  readonly #database: LevelDatabase;
  readonly #directory: string;
  readonly #leavesBytes: number;
  readonly #close: () => Promise<void>;

  private constructor(
    database: LevelDatabase,
    { directory, leavesBytes = 0 }: LevelStoreOptions,
    close = () => database.close(),
  ) {
    this.#close = close;
    this.#database = database;
    this.#directory = directory;
    this.#leavesBytes = leavesBytes;
  }

  /** @throws StateDamageError; Error when another process uses the directory */
  static async open(options: LevelStoreOptions): Promise<LevelStore> {
    if (options.isNodeState) return new LevelStore(await openDatabase(options), options);
    const { handle, close } = await openShared(options.directory, () => openDatabase(options));
    return new LevelStore(handle, options, close);
  }

  /** Opens the existing state of a running node. See `LevelStoreOptions.isNodeState`. */
  static openNodeState(directory: string, cacheBytes: number): Promise<LevelStore> {
    return LevelStore.open({ directory, cacheBytes, mustExist: true, isNodeState: true });
  }

  get(key: string): StoredValue | undefined {
    const bytes = this.#database.getSync(key);
    return bytes === undefined ? undefined : decodeStored(bytes);
  }

  getRaw(key: string): Uint8Array | undefined {
    return this.#database.getSync(key);
  }

  keys(range: KeyRange): Promise<string[]> {
    return keysOf(this.#database, range, {});
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return entriesOf(this.#database, range, {});
  }

  children(range: ChildRange): Promise<string[]> {
    return childrenOf(this.#database, range, {});
  }

  snapshot(): KvSnapshot {
    return new LevelSnapshot(this.#database);
  }

  async write(batch: readonly StateWrite[]): Promise<void> {
    if (this.#leavesBytes > 0 && (await freeBytesAt(this.#directory)) < this.#leavesBytes)
      throw new DiskError("write", this.#directory, "ENOSPC");
    const operations = batch.map(({ key, value }) =>
      value === undefined ? { type: "del" as const, key } : { type: "put" as const, key, value },
    );
    await this.#database.batch(operations);
  }

  /** Compacting a range without keys makes LevelDB write its memtable to a synced table. */
  async flush(): Promise<void> {
    await this.#database.compactRange("\u0000", "\u0000");
  }

  /** Rewrites all tables without deleted records: returns their space, in steps of some 50 MB. */
  async compact(): Promise<void> {
    await this.#database.compactRange("\u0001", "\u{10ffff}");
  }

  /** Reads a snapshot taken when the first page is requested. */
  rawPages(prefix: string, after = prefix): AsyncIterable<readonly RawRecord[]> {
    return pagesOf(this.#database, { gt: after, ...upTo(prefix) }, SCAN_PAGE);
  }

  /** A snapshot of all raw records, for a full copy. The caller closes it. */
  freeze(): RecordSnapshot {
    return new RecordSnapshot(this.#database);
  }

  close(): Promise<void> {
    return this.#close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

class LevelSnapshot implements KvSnapshot {
  readonly #database: LevelDatabase;
  readonly #options: LevelReadOptions;

  constructor(database: LevelDatabase) {
    this.#database = database;
    this.#options = { snapshot: database.snapshot() };
  }

  get(key: string): StoredValue | undefined {
    const bytes = this.#database.getSync(key, this.#options);
    return bytes === undefined ? undefined : decodeStored(bytes);
  }

  keys(range: KeyRange): Promise<string[]> {
    return keysOf(this.#database, range, this.#options);
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return entriesOf(this.#database, range, this.#options);
  }

  children(range: ChildRange): Promise<string[]> {
    return childrenOf(this.#database, range, this.#options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    assert(this.#options.snapshot !== undefined, "a snapshot is closed once");
    await this.#options.snapshot.close();
    delete this.#options.snapshot;
  }
}

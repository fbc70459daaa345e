// Applied state in LevelDB. One thread writes; every thread reads its own handle of the same database,
// synchronously, since the tables are normally in the page cache. Damage that LevelDB does not report is
// found by the set hash, not here.
import { isCorruption } from "#lib/base/is-corruption.ts";
import { DiskError } from "../disk/disk.ts";
import { freeBytesAt } from "../disk/free-bytes.ts";
import type { ChildRange, EntryRange, KeyRange, KvSnapshot, KvStore, StoredValue } from "../kv-store.ts";
import type { RawRecord, StateStore, StateWrite } from "../state/applied-state.ts";
import { decodeStored, isIntact } from "../state/stored-value.ts";
import { type DatabaseOptions, LevelDatabase, SNAPSHOT_COUNT_BYTES } from "./level-database.ts";
import { childrenOf, entriesOf, keysOf, type PageSize, pagesOf } from "./level-ranges.ts";
import { RecordSnapshot } from "./record-snapshot.ts";
import { openShared } from "./shared-handles.ts";
import { Tombstones } from "./tombstones.ts";
import { LevelView } from "./views/level-view.ts";
import { UndoIndex } from "./views/undo-index.ts";
import { UndoJournal, type UndoMemory } from "./views/undo-journal.ts";

export interface StoreMemory {
  readonly snapshots: SharedArrayBuffer;
  readonly undo: UndoMemory;
}

export interface LevelStoreOptions extends DatabaseOptions {
  /** Required if one handle reads while another writes: all of them must then have the same. */
  memory?: StoreMemory;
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

/** LevelDB compacts from 4 new tables on, and slows writes from 8. */
const BACKLOG_TABLES = 7;

/** A compaction that fills the disk would fail all later writes of the stock binding. */
const COMPACTION_ROOM_BYTES = 256 * 1024 * 1024;

export class LevelStore implements KvStore, StateStore, AsyncDisposable {
  readonly directory: string;
  /** Called when a read or a check finds damage, until the store is closed. */
  onDamage: ((reason: string) => void) | undefined;
  readonly #database: LevelDatabase;
  readonly #leavesBytes: number;
  readonly #journal: UndoJournal;
  readonly #undos: UndoIndex;
  /** Absent for temporary stores. */
  readonly #tombstones: Tombstones | undefined;
  readonly #close: () => Promise<void>;

  private constructor(
    database: LevelDatabase,
    { directory, leavesBytes = 0, isNodeState }: LevelStoreOptions,
    { undo }: StoreMemory,
    close = () => database.close(),
  ) {
    this.#close = close;
    this.#database = database;
    this.directory = directory;
    this.#leavesBytes = leavesBytes;
    this.#journal = new UndoJournal(undo);
    this.#undos = new UndoIndex(this.#journal);
    const hasRoom = async (): Promise<boolean> => (await freeBytesAt(directory)) > COMPACTION_ROOM_BYTES;
    this.#tombstones = isNodeState && new Tombstones(database, hasRoom);
  }

  static memory(undo = UndoJournal.memory()): StoreMemory {
    return { snapshots: new SharedArrayBuffer(SNAPSHOT_COUNT_BYTES), undo };
  }

  /** @throws StateDamageError; Error when another process uses the directory */
  static async open(options: LevelStoreOptions): Promise<LevelStore> {
    const { memory = LevelStore.memory() } = options;
    if (options.isNodeState) {
      const database = await LevelDatabase.open({ ...options, waitsForSpace: true }, memory.snapshots);
      return new LevelStore(database, options, memory);
    }
    const open = (): Promise<LevelDatabase> => LevelDatabase.open(options, memory.snapshots);
    const { handle, close } = await openShared(options.directory, open);
    return new LevelStore(handle, options, memory, close);
  }

  /** Opens the existing state of a running node. See `LevelStoreOptions.isNodeState`. */
  static openNodeState(directory: string, cacheBytes: number, memory: StoreMemory): Promise<LevelStore> {
    return LevelStore.open({ directory, cacheBytes, memory, mustExist: true, isNodeState: true });
  }

  get hasCompactionBacklog(): boolean {
    return this.#database.level0Tables >= BACKLOG_TABLES;
  }

  get(key: string): StoredValue | undefined {
    const bytes = this.getRaw(key);
    return bytes === undefined ? undefined : decodeStored(bytes);
  }

  getRaw(key: string): Uint8Array | undefined {
    try {
      return this.#database.get(key);
    } catch (error) {
      return this.#failed(error);
    }
  }

  /** For a record that does not decrypt. If it matches its hash, every node has the same one. */
  checkRecord(key: string): void {
    const bytes = this.getRaw(key);
    if (bytes && !isIntact(key, bytes)) this.onDamage?.("a record does not match its hash");
  }

  readonly #failed = (error: unknown): never => {
    if (isCorruption(error)) this.onDamage?.(error.message);
    throw error;
  };

  keys(range: KeyRange): Promise<string[]> {
    return keysOf(this.#database, range).catch(this.#failed);
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return entriesOf(this.#database, range).catch(this.#failed);
  }

  children(range: ChildRange): Promise<string[]> {
    return childrenOf(this.#database, range).catch(this.#failed);
  }

  async snapshot(): Promise<KvSnapshot> {
    return new LevelView(this.#database, this.#undos, await this.#undos.open(), this.#failed);
  }

  async write(batch: readonly StateWrite[]): Promise<void> {
    if (this.#leavesBytes > 0 && (await freeBytesAt(this.directory)) < this.#leavesBytes)
      throw new DiskError("write", this.directory, "ENOSPC");
    // Views never read the state machine's own records, which every batch writes.
    const previous = (): StateWrite[] =>
      batch.filter(({ key }) => !key.startsWith("!")).map(({ key }) => ({ key, value: this.getRaw(key) }));
    await this.#database.write(batch, (write) => this.#journal.write(previous, write));
    void this.#tombstones?.note(batch);
  }

  /**
   * Compacting a range without keys makes LevelDB write its memtable to a synced table.
   * @throws DiskError if it cannot begin, as on a disk without free inodes
   */
  async flush(): Promise<void> {
    if (!(await this.#database.compact("\u0000", "\u0000")))
      throw new DiskError("flush", this.directory, "ENOSPC");
  }

  /** Rewrites all tables without deleted records: returns their space, in steps of some 50 MB. */
  async compact(): Promise<void> {
    await this.#database.compact("\u0001", "\u{10ffff}");
  }

  /** Reads a snapshot taken when the first page is requested. */
  rawPages(prefix: string, after = prefix): AsyncIterable<readonly RawRecord[]> {
    return pagesOf(this.#database, { prefix, after }, SCAN_PAGE);
  }

  /** A snapshot of all raw records, for a full copy. The caller closes it. */
  freeze(): RecordSnapshot {
    return new RecordSnapshot(this.#database, (reason) => this.onDamage?.(reason));
  }

  close(): Promise<void> {
    this.onDamage = undefined;
    return this.#tombstones ? this.#tombstones.close().then(this.#close) : this.#close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** One cache of verified blocks for all threads. It is small, because request threads cache records. */
export const BLOCK_CACHE_BYTES = 2 * 1024 * 1024;

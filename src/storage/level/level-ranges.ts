// Ordered walks over LevelDB. Every walk has a limit; listing one level of a tree skips the keys below it.
import type { Level } from "level";
import {
  type ChildRange,
  type EntryRange,
  endOfPrefix,
  type KeyRange,
  type StoredValue,
  valueBytesOf,
} from "../kv-store.ts";
import type { RawRecord } from "../state/applied-state.ts";
import { decodeStored } from "../state/stored-value.ts";

/** The type of Level in Node; the browser's has no compactRange, so the package's type omits it. */
export type LevelDatabase = Level<string, Uint8Array> & {
  compactRange(start: string, end: string): Promise<void>;
};

export interface LevelReadOptions {
  snapshot?: ReturnType<LevelDatabase["snapshot"]>;
}

interface Bounds {
  gt?: string;
  gte?: string;
  lt?: string;
}

function bounds({ prefix, after, limit }: KeyRange): Bounds & { limit: number } {
  return { ...(after === undefined ? { gte: prefix } : { gt: after }), ...upTo(prefix), limit };
}

/** Level accepts no `undefined` for a bound. */
export function upTo(prefix: string): Bounds {
  const lt = endOfPrefix(prefix);
  return lt === undefined ? {} : { lt };
}

/** A page is complete at either limit; a larger record gets its own page. */
export interface PageSize {
  readonly bytes: number;
  readonly records: number;
}

export interface RecordIterator {
  seek(key: string): void;
  nextv(count: number): Promise<RawRecord[]>;
  close(): Promise<void>;
}

/**
 * An iterator that may stay open for long. The binding's iterators hold a LevelDB snapshot, during which
 * compaction can reorder the versions of a key (docs/decisions/leveldb.md). LevelDB's iterator needs none: it
 * keeps its own tables. So it gets an explicit snapshot, which is released at once.
 * @param bytes a read returns once it has this many
 */
export function pinnedIterator(database: LevelDatabase, range: Bounds, bytes: number): RecordIterator {
  const snapshot = database.snapshot();
  const iterator = database.iterator({ ...range, snapshot, fillCache: false, highWaterMarkBytes: bytes });
  // The iterator calls these around each read, and `ref` throws once the snapshot is closed.
  Object.assign(snapshot, { ref(): void {}, unref(): void {} });
  void snapshot.close();
  return iterator;
}

/** Raw records as of the request for the first page. */
export async function* pagesOf(
  database: LevelDatabase,
  range: Bounds,
  { bytes, records }: PageSize,
): AsyncIterable<readonly RawRecord[]> {
  const iterator = pinnedIterator(database, range, bytes);
  try {
    for (;;) {
      const page = await iterator.nextv(records);
      if (page.length === 0) return;
      yield page;
    }
  } finally {
    await iterator.close();
  }
}

/** Each page costs a round trip to another thread. */
const READ_AHEAD = { fillCache: false, highWaterMarkBytes: 256 * 1024 };
/** Keys that are read at a time. */
const MIN_AHEAD = 64;
const MAX_AHEAD = 1024;

export function keysOf(
  database: LevelDatabase,
  range: KeyRange,
  options: LevelReadOptions,
): Promise<string[]> {
  return database.keys({ ...bounds(range), ...options, ...READ_AHEAD }).all();
}

export async function entriesOf(
  database: LevelDatabase,
  range: EntryRange,
  options: LevelReadOptions,
): Promise<[string, StoredValue][]> {
  const { limit, maxBytes = Number.POSITIVE_INFINITY } = range;
  const entries: [string, StoredValue][] = [];
  const iterator = database.iterator({ ...bounds(range), ...options, ...READ_AHEAD });
  try {
    for (let total = 0; entries.length < limit && total < maxBytes; ) {
      const rows = await iterator.nextv(MAX_AHEAD);
      if (rows.length === 0) break;
      const page = rows.map(([key, bytes]): [string, StoredValue] => [key, decodeStored(bytes)]);
      entries.push(...page);
      total += valueBytesOf(page);
    }
  } finally {
    await iterator.close();
  }
  return entries;
}

/** Reads ahead in pages and seeks past a folder as soon as its name is known. */
export async function childrenOf(
  database: LevelDatabase,
  range: ChildRange,
  options: LevelReadOptions,
): Promise<string[]> {
  const { prefix, limit } = range;
  const names: string[] = [];
  const iterator = database.keys({
    gte: prefix,
    ...upTo(prefix),
    ...options,
    ...READ_AHEAD,
  });
  let ahead = MIN_AHEAD;
  try {
    if (range.after !== undefined) iterator.seek(behind(prefix, range.after));
    while (names.length < limit) {
      const page = await iterator.nextv(ahead);
      if (page.length === 0) break;
      const folder = takeNames(page, prefix, { names, limit });
      if (folder !== undefined) iterator.seek(behind(prefix, folder));
      // Each page costs a round trip to another thread, so a long flat list uses larger pages.
      ahead = folder === undefined ? Math.min(2 * ahead, MAX_AHEAD) : MIN_AHEAD;
    }
  } finally {
    await iterator.close();
  }
  return names;
}

/** Adds names of a page. @returns the folder at which to stop reading and jump, if any */
function takeNames(
  page: readonly string[],
  prefix: string,
  into: { names: string[]; limit: number },
): string | undefined {
  for (const key of page) {
    if (into.names.length >= into.limit) return undefined;
    const rest = key.slice(prefix.length);
    const slash = rest.indexOf("/");
    const name = slash < 0 ? rest : rest.slice(0, slash + 1);
    if (name === "" || into.names.at(-1) === name) continue;
    into.names.push(name);
    if (slash >= 0) return name;
  }
  return undefined;
}

/**
 * The first possible key after child `name`. A path into a folder skips the whole folder: otherwise, whether
 * the folder is listed would reveal the names in it to a client that chooses `after`.
 */
function behind(prefix: string, name: string): string {
  const slash = name.indexOf("/");
  return slash < 0 ? `${prefix}${name}\u0000` : `${prefix}${name.slice(0, slash)}0`;
}

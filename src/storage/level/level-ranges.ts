// Ordered walks over LevelDB. Every walk has a limit; listing one level of a tree skips the keys below it.

import {
  type ChildRange,
  type EntryRange,
  endOfPrefix,
  type KeyRange,
  keyAfter,
  type StoredValue,
  valueBytesOf,
} from "../kv-store.ts";
import type { RawRecord } from "../state/applied-state.ts";
import { decodeStored } from "../state/stored-value.ts";
import type { IteratorSource, Walk } from "./level-database.ts";

type Range = Omit<KeyRange, "limit">;

function walkOf({ prefix, after }: Range, readBytes = READ_AHEAD_BYTES): Walk {
  return { from: after === undefined ? prefix : keyAfter(after), before: endOfPrefix(prefix), readBytes };
}

/** A page is complete at either limit; a larger record gets its own page. */
export interface PageSize {
  readonly bytes: number;
  readonly records: number;
}

/** Raw records as of the request for the first page. */
export async function* pagesOf(
  source: IteratorSource,
  range: Range,
  { bytes, records }: PageSize,
): AsyncIterable<readonly RawRecord[]> {
  const iterator = source.iterator(walkOf(range, bytes));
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
const READ_AHEAD_BYTES = 256 * 1024;
/** Keys that are read at a time. */
const MIN_AHEAD = 64;
const MAX_AHEAD = 1024;

export async function keysOf(source: IteratorSource, range: KeyRange): Promise<string[]> {
  const keys: string[] = [];
  const iterator = source.iterator({ ...walkOf(range), limit: range.limit, isKeysOnly: true });
  try {
    while (keys.length < range.limit) {
      const rows = await iterator.nextv(MAX_AHEAD);
      if (rows.length === 0) break;
      for (const [key] of rows) keys.push(key);
    }
  } finally {
    await iterator.close();
  }
  return keys.slice(0, range.limit);
}

export async function entriesOf(source: IteratorSource, range: EntryRange): Promise<[string, StoredValue][]> {
  const { limit, maxBytes = Number.POSITIVE_INFINITY } = range;
  const entries: [string, StoredValue][] = [];
  const iterator = source.iterator({ ...walkOf(range), limit });
  try {
    for (let total = 0; entries.length < limit && total < maxBytes;) {
      const rows = await iterator.nextv(MAX_AHEAD);
      if (rows.length === 0) break;
      const page = rows.map(([key, bytes]): [string, StoredValue] => [key, decodeStored(bytes)]);
      entries.push(...page);
      total += valueBytesOf(page);
    }
  } finally {
    await iterator.close();
  }
  return entries.slice(0, limit);
}

/** Reads ahead in pages, and seeks past the folder in which a page ends. */
export async function childrenOf(source: IteratorSource, range: ChildRange): Promise<string[]> {
  const { prefix, limit } = range;
  const names: string[] = [];
  const iterator = source.iterator({ ...walkOf({ prefix }), isKeysOnly: true });
  let ahead = MIN_AHEAD;
  try {
    if (range.after !== undefined) iterator.seek(behind(prefix, range.after));
    while (names.length < limit) {
      const page = await iterator.nextv(Math.min(ahead, Math.max(limit - names.length, MIN_AHEAD)));
      if (page.length === 0) break;
      const folder = takeNames(page, prefix, { names, limit });
      if (folder !== undefined) iterator.seek(behind(prefix, folder));
      // Each page costs a round trip to another thread, so a long flat list uses larger pages.
      ahead = folder === undefined ? Math.min(4 * ahead, MAX_AHEAD) : MIN_AHEAD;
    }
  } finally {
    await iterator.close();
  }
  return names;
}

/** Adds names of a page. @returns the folder in which it ends, if any */
function takeNames(
  page: readonly RawRecord[],
  prefix: string,
  into: { names: string[]; limit: number },
): string | undefined {
  for (const [key] of page) {
    if (into.names.length >= into.limit) return undefined;
    const rest = key.slice(prefix.length);
    const slash = rest.indexOf("/");
    const name = slash < 0 ? rest : rest.slice(0, slash + 1);
    if (name === "" || into.names.at(-1) === name) continue;
    into.names.push(name);
  }
  const last = into.names.at(-1);
  return last?.endsWith("/") ? last : undefined;
}

/**
 * The first possible key after child `name`. A path into a folder skips the whole folder: otherwise, whether
 * the folder is listed would reveal the names in it to a client that chooses `after`.
 */
function behind(prefix: string, name: string): string {
  const slash = name.indexOf("/");
  return slash < 0 ? keyAfter(prefix + name) : `${prefix}${name.slice(0, slash)}0`;
}

// The port to replicated state: the result of all applied entries.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";

export interface StoredValue {
  /** Version of the write that created it. */
  version: number;
  value: Uint8Array;
}

export interface KeyRange {
  prefix: string;
  /** Start after this key. */
  after?: string | undefined;
  limit: number;
}

export interface EntryRange extends KeyRange {
  /** The store may stop before `limit` once the values total this many bytes. */
  maxBytes?: number | undefined;
}

export interface ChildRange extends KeyRange {
  /** Start after this child name. */
  after?: string | undefined;
}

/** Reads of applied state. `get` is synchronous: the tables are mapped into memory. */
export interface KvReader {
  get(key: string): StoredValue | undefined;
  /** Keys under a prefix, in order of their bytes. */
  keys(range: KeyRange): Promise<string[]>;
  /** Keys with their values, in order of the keys' bytes. */
  entries(range: EntryRange): Promise<[string, StoredValue][]>;
  /** First path segments under `prefix`; those with something below end in `/`. Skips over what is below. */
  children(range: ChildRange): Promise<string[]>;
}

export interface KvSnapshot extends KvReader, AsyncDisposable {}

export interface KvStore extends KvReader {
  /** A view that later writes do not change. Its reads throw a VaultError after too many of them. */
  snapshot(): MaybePromise<KvSnapshot>;
}

const PAGE_BYTES = 1024 * 1024;

export function valueBytesOf(entries: readonly (readonly [string, StoredValue])[]): number {
  return entries.reduce((sum, [, { value }]) => sum + value.length, 0);
}

/**
 * All entries under a prefix, in pages of at most `limit`. Pages are also limited by size, because a record
 * can be as large as a log entry.
 */
export async function* entryPages(
  store: Pick<KvReader, "entries">,
  { prefix, limit }: Omit<KeyRange, "after">,
): AsyncIterable<{ readonly entries: readonly [string, StoredValue][]; readonly isLast: boolean }> {
  for (let after: string | undefined; ;) {
    const entries = await store.entries({ prefix, after, limit, maxBytes: PAGE_BYTES });
    const isLast = entries.length < limit && valueBytesOf(entries) < PAGE_BYTES;
    yield { entries, isLast };
    if (isLast) return;
    after = entries.at(-1)?.[0];
  }
}

/** Below these, UTF-16 and UTF-8 have the same order. */
const HIGH_UNITS = /[\ud800-\uffff]/;

/** Orders keys as the store does: by their UTF-8 bytes. */
export function compareKeys(one: string, other: string): number {
  if (HIGH_UNITS.test(one) && HIGH_UNITS.test(other))
    return Buffer.compare(Buffer.from(one), Buffer.from(other));
  return one < other ? -1 : Number(one !== other);
}

/** The first possible key after `key`. */
export function keyAfter(key: string): string {
  return `${key}\u0000`;
}

const LAST_LETTER = 0x10ffff;
const LAST_BEFORE_SURROGATES = 0xd7ff;
const FIRST_AFTER_SURROGATES = 0xe000;

/**
 * The first string after all that begin with `prefix`, in UTF-8 byte order, which is code point order.
 * `undefined`: there is none.
 */
export function endOfPrefix(prefix: string): string | undefined {
  const letters = [...prefix];
  for (let last = letters.pop(); last !== undefined; last = letters.pop()) {
    const code = last.codePointAt(0) as number;
    if (code === LAST_LETTER) continue;
    const next = code === LAST_BEFORE_SURROGATES ? FIRST_AFTER_SURROGATES : code + 1;
    return letters.join("") + String.fromCodePoint(next);
  }
  return undefined;
}

/**
 * One unconditional write. Values are already encrypted, or listed as plain in
 * docs/internals/storage-layout.md.
 */
export type Write = { key: string; value: Uint8Array } | { key: string; value: undefined };

/** LevelDB has no limit; a longer name is a mistake or an attack (CVE-2021-45042). */
export const MAX_KEY_BYTES = 32_768;

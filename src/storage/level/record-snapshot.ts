// A point-in-time view of all records, read in pages of bounded size: for backups, state transfers and
// checks. It holds one iterator instead of a LevelDB snapshot (level-database.ts), and its readers take
// turns.

import { isCorruption } from "#lib/base/is-corruption.ts";
import { freeDeadBuffers } from "#lib/process/garbage-collector.ts";
import { compareKeys, endOfPrefix, keyAfter } from "../kv-store.ts";
import {
  APPLIED_STATE_KEY,
  decodeAppliedState,
  INITIAL_STATE,
  type RawRecord,
} from "../state/applied-state.ts";
import { SetHash } from "../state/set-hash.ts";
import { isIntact, storedElement } from "../state/stored-value.ts";
import { StateDamageError } from "../storage-errors.ts";
import type { IteratorSource, RecordIterator } from "./level-database.ts";
import type { PageSize } from "./level-ranges.ts";
import { WHY_READS_ARE_UNVERIFIED } from "./read-protection.ts";

/** For the stream to a peer. */
const SMALL_PAGES: PageSize = { bytes: 48 * 1024, records: 512 };

interface Reader {
  /** The next read starts at this key. */
  from: string;
}

export class RecordSnapshot implements AsyncDisposable {
  readonly #iterator: RecordIterator;
  readonly #onDamage: (reason: string) => void;
  /** The reader at whose position the iterator is. */
  #positioned: Reader | undefined;
  #lastRead: Promise<unknown> = Promise.resolve();

  constructor(source: IteratorSource, onDamage: (reason: string) => void) {
    this.#onDamage = onDamage;
    this.#iterator = source.iterator({ from: "", readBytes: SMALL_PAGES.bytes });
  }

  /** For keys that normally exist: with the stock binding, a miss reads all later records. */
  async getRaw(key: string): Promise<Uint8Array | undefined> {
    const reader = { from: key };
    const [first] = await this.#read(reader, 1);
    if (first?.[0] === key) return first[1];
    await this.#throwIfCorrupt(reader);
    return undefined;
  }

  /** The records that exist under `keys`. One read covers all keys up to its last record. */
  async find(keys: readonly string[]): Promise<Map<string, Uint8Array>> {
    const wanted = new Set(keys);
    const found = new Map<string, Uint8Array>();
    let covered: string | undefined;
    for (const from of keys.toSorted(compareKeys)) {
      if (covered !== undefined && compareKeys(from, covered) <= 0) continue;
      const part = await this.#read({ from }, SMALL_PAGES.records);
      for (const [key, value] of part) if (wanted.has(key)) found.set(key, value);
      covered = part.at(-1)?.[0];
      if (covered === undefined) break;
    }
    return found;
  }

  async *pages(size: PageSize = SMALL_PAGES): AsyncIterable<readonly RawRecord[]> {
    const reader = { from: keyAfter("") };
    for (let page = await this.#page(reader, size); page.length > 0; page = await this.#page(reader, size))
      yield page;
  }

  /** All records but those with one of the prefixes, of which it reads at most a page each. */
  async *pagesWithout(size: PageSize, prefixes: readonly string[]): AsyncIterable<readonly RawRecord[]> {
    const prefixOf = (key: string): string | undefined => prefixes.find((prefix) => key.startsWith(prefix));
    for (let reader = { from: keyAfter("") }; ;) {
      const page = await this.#page(reader, size);
      const last = page.at(-1);
      if (last === undefined) return;
      yield page.filter(([key]) => prefixOf(key) === undefined);
      const skipped = prefixOf(last[0]);
      const from = skipped && endOfPrefix(skipped);
      if (from) reader = { from };
    }
  }

  /** All records, verified against their hashes. @throws StateDamageError, at the latest after the last */
  async *intactPages(size?: PageSize): AsyncIterable<readonly RawRecord[]> {
    const hash = new SetHash();
    try {
      for await (const page of this.pages(size)) {
        // The state machine's own records are not hashed.
        for (const [key, bytes] of page.filter(([one]) => !one.startsWith("!"))) {
          // The key may be a secret, and the reason reaches the status of a snapshot schedule.
          if (!isIntact(key, bytes)) throw this.#damage("a record does not match its hash");
          hash.add(storedElement(bytes));
        }
        yield page;
      }
    } catch (error) {
      throw isCorruption(error) ? this.#damage(`a table is corrupt (${error.message})`) : error;
    }
    const applied = await this.getRaw(APPLIED_STATE_KEY);
    const { setHash } = applied ? decodeAppliedState(applied) : INITIAL_STATE;
    if (!hash.equals(SetHash.decode(setHash))) throw this.#damage("records are missing or outdated");
  }

  #damage(reason: string): StateDamageError {
    this.#onDamage(reason);
    return new StateDamageError(reason, "see the log of that node");
  }

  /** All records that are left of a corrupt database, which must be open with `isSalvage`. */
  async *salvagedPages(): AsyncIterable<readonly RawRecord[]> {
    let reader = { from: keyAfter("") };
    // The error replaces the records of the last read, so these are read again one by one.
    for (const count of [SMALL_PAGES.records, 1]) {
      try {
        for (;;) {
          const part = await this.#read(reader, count);
          if (part.length === 0) return;
          yield part;
        }
      } catch (error) {
        if (!isCorruption(error)) throw error;
        reader = { ...reader };
      }
    }
  }

  /** LevelDB skips a corrupt block, and the stock binding reports that only after the last record. */
  async #throwIfCorrupt(reader: Reader): Promise<void> {
    if (WHY_READS_ARE_UNVERIFIED === undefined) return;
    while ((await this.#read(reader, SMALL_PAGES.records)).length > 0);
  }

  async #page(reader: Reader, { bytes, records }: PageSize): Promise<RawRecord[]> {
    freeDeadBuffers();
    const page: RawRecord[] = [];
    for (let reads = 0; reads * SMALL_PAGES.bytes < bytes && page.length < records; reads++) {
      const part = await this.#read(reader, records - page.length);
      page.push(...part);
      // One large record can fill a page.
      const last = part.at(-1);
      if (last === undefined || last[1].length > SMALL_PAGES.bytes) break;
    }
    return page;
  }

  #read(reader: Reader, count: number): Promise<RawRecord[]> {
    const read = this.#lastRead.then(async () => {
      if (this.#positioned !== reader) this.#iterator.seek(reader.from);
      this.#positioned = reader;
      const part = await this.#iterator.nextv(count);
      const last = part.at(-1);
      if (last) reader.from = keyAfter(last[0]);
      return part;
    });
    this.#lastRead = read.catch(() => {});
    return read;
  }

  async close(): Promise<void> {
    await this.#iterator.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

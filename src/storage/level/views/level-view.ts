// Point-in-time reads without a LevelDB snapshot. A view reads the live database first and the undo journal
// second, so it has the previous value of every change that it saw.
import { assert } from "#lib/base/assert.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import {
  type ChildRange,
  compareKeys,
  type EntryRange,
  type KeyRange,
  type KvSnapshot,
  keyAfter,
  type StoredValue,
} from "../../kv-store.ts";
import type { RawRecord } from "../../state/applied-state.ts";
import { decodeStored } from "../../state/stored-value.ts";
import type { IteratorSource, LevelDatabase, RecordIterator, Walk } from "../level-database.ts";
import { childrenOf, entriesOf, keysOf } from "../level-ranges.ts";
import type { Moment, UndoIndex } from "./undo-index.ts";

export class LevelView implements KvSnapshot, IteratorSource {
  readonly #database: LevelDatabase;
  readonly #index: UndoIndex;
  readonly #moment: Moment;
  readonly #failed: (error: unknown) => never;
  #isClosed = false;

  /** @param failed reports the damage that an error shows, and throws the error */
  constructor(database: LevelDatabase, index: UndoIndex, moment: Moment, failed: (error: unknown) => never) {
    this.#database = database;
    this.#index = index;
    this.#moment = moment;
    this.#failed = failed;
  }

  get(key: string): StoredValue | undefined {
    const live = this.#getLive(key);
    this.#index.catchUp(this.#moment);
    const undo = this.#index.undoOf(key.toWellFormed(), this.#moment);
    const bytes = undo ? this.#index.previousValue(undo) : live;
    return bytes && decodeStored(bytes);
  }

  #getLive(key: string): Uint8Array | undefined {
    try {
      return this.#database.get(key);
    } catch (error) {
      return this.#failed(error);
    }
  }

  keys(range: KeyRange): Promise<string[]> {
    return keysOf(this, range);
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return entriesOf(this, range);
  }

  children(range: ChildRange): Promise<string[]> {
    return childrenOf(this, range);
  }

  iterator(walk: Walk): RecordIterator {
    // Records that were created since the moment must not count toward the limit.
    const { limit = Number.POSITIVE_INFINITY, ...unlimited } = walk;
    const live = this.#database.iterator(unlimited);
    let { from } = walk;
    const seek = (key: string): void => {
      from = key;
      live.seek(key);
    };
    const nextv = async (most: number): Promise<RawRecord[]> => {
      for (let count = Math.min(most, limit); ; count = most) {
        const rows = await live.nextv(count).catch(this.#failed);
        const last = rows.at(-1);
        const before = last ? keyAfter(last[0]) : walk.before;
        const { page, cutAt } = this.#undone(rows, { ...walk, from, before }, count);
        const end = last ?? page.at(-1);
        if (cutAt !== undefined) seek(cutAt);
        else if (end) from = keyAfter(end[0]);
        if (page.length > 0 || !last) return page;
      }
    };
    return { seek, nextv, close: () => live.close() };
  }

  /**
   * Turns the live `rows` of a range into those of the view's moment.
   * @returns with `cutAt` if so many records were restored that the page ends before that key
   */
  #undone(rows: RawRecord[], range: Walk, count: number): { page: RawRecord[]; cutAt?: string } {
    this.#index.catchUp(this.#moment);
    const page: RawRecord[] = [];
    let [next, bytes] = [0, 0];
    for (const undo of this.#index.undosIn(range.from, range.before, this.#moment)) {
      for (let row = rows[next]; row && compareKeys(row[0], undo.key) <= 0; row = rows[++next])
        if (row[0] !== undo.key) page.push(row);
      if (undo.valueBytes === undefined) continue;
      if (page.length >= count || bytes > range.readBytes) return { page, cutAt: undo.key };
      const value = range.isKeysOnly ? EMPTY_BYTES : (this.#index.previousValue(undo) as Uint8Array);
      page.push([undo.key, value]);
      bytes += value.length;
    }
    return { page: page.concat(rows.slice(next)) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    assert(!this.#isClosed, "a view is closed once");
    this.#isClosed = true;
    this.#index.close(this.#moment);
  }
}

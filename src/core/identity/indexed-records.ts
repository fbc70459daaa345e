// Records of one kind with their index keys. Both are always written and removed together.
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import type { Transaction } from "../state/transaction.ts";

/** Maps a name, an alias or a former id to the record. */
export const idRecord = jsonRecord<{ id: string }>("identity-index", 1);

export interface IndexedKind<T> {
  readonly record: RecordKind<T>;
  /** Key of a record; with "" the prefix of all. */
  keyOf(id: string): string;
  /** The keys that lead to the record. No two records share one. */
  indexesOf(value: T): readonly string[];
}

export class IndexedRecords<T extends { readonly id: string }> {
  readonly #transaction: Transaction;
  readonly #kind: IndexedKind<T>;

  constructor(transaction: Transaction, kind: IndexedKind<T>) {
    this.#transaction = transaction;
    this.#kind = kind;
  }

  byId(id: string): T | undefined {
    return this.#transaction.read(this.#kind.record, this.#kind.keyOf(id));
  }

  byIndex(key: string): T | undefined {
    const index = this.#transaction.read(idRecord, key);
    return index && this.byId(index.id);
  }

  #peekByIndex(key: string): T | undefined {
    const index = this.#transaction.peek(idRecord, key);
    return index && this.#transaction.peek(this.#kind.record, this.#kind.keyOf(index.id));
  }

  /** @param before undefined for a create @param after undefined for a delete */
  save(before: T | undefined, after: T | undefined): void {
    const { record, keyOf, indexesOf } = this.#kind;
    const old = new Set(before && indexesOf(before));
    const current = new Set(after && indexesOf(after));
    for (const key of old) if (!current.has(key)) this.#transaction.delete(key);
    if (before && before.id !== after?.id) this.#transaction.delete(keyOf(before.id));
    if (!after) return;
    for (const key of current) {
      if (!old.has(key)) this.#transaction.write(idRecord, key, { id: after.id });
    }
    this.#transaction.write(record, keyOf(after.id), after);
  }

  /** Whether all index keys of a stored record exist. An import hides those that its last run wrote. */
  isIndexed(value: T): boolean {
    return this.#kind.indexesOf(value).every((key) => this.#transaction.has(key));
  }

  /** The records in applied state, by ID and without conditions for later writes. */
  all(afterId = ""): AsyncIterable<T> {
    const { record, keyOf } = this.#kind;
    return this.#walk(keyOf(""), afterId, (key) => this.#transaction.peek(record, key));
  }

  /** As `all`, in the order of an index. `after` and `name` are its keys without the prefix. */
  allByIndex(prefix: string, after = ""): AsyncIterable<{ name: string; owner: T }> {
    return this.#walk(prefix, after, (key) => {
      const owner = this.#peekByIndex(key);
      return owner && { name: key.slice(prefix.length), owner };
    });
  }

  async *#walk<Row>(
    prefix: string,
    after: string,
    read: (key: string) => Row | undefined,
  ): AsyncIterable<Row> {
    const pause = timeSlices(this.#transaction.onListing);
    for await (const page of this.#transaction.allKeys(prefix, after ? prefix + after : undefined)) {
      for (const key of page) {
        await pause();
        const row = read(key);
        if (row) yield row;
      }
    }
  }
}

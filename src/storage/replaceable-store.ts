// A store that can be replaced while it is being read, when another node's snapshot is installed.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { ChildRange, EntryRange, KeyRange, KvSnapshot, KvStore, StoredValue } from "./kv-store.ts";

export class ReplaceableStore<S extends KvStore> implements KvStore {
  #current: S;

  constructor(current: S) {
    this.#current = current;
  }

  get current(): S {
    return this.#current;
  }

  /** Reads from now on use `next`. @returns the previous store, on which views may still be open */
  replace(next: S): S {
    const before = this.#current;
    this.#current = next;
    return before;
  }

  get(key: string): StoredValue | undefined {
    return this.#current.get(key);
  }

  keys(range: KeyRange): Promise<string[]> {
    return this.#read((store) => store.keys(range));
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return this.#read((store) => store.entries(range));
  }

  children(range: ChildRange): Promise<string[]> {
    return this.#read((store) => store.children(range));
  }

  snapshot(): MaybePromise<KvSnapshot> {
    return this.#current.snapshot();
  }

  /** A replaced store is closed even during a walk over it: the walk continues on the next store. */
  async #read<T>(read: (store: S) => Promise<T>): Promise<T> {
    const store = this.#current;
    try {
      return await read(store);
    } catch (error) {
      if (store === this.#current) throw error;
      return this.#read(read);
    }
  }
}

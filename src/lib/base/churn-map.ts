// A Map for entries that are added and removed all the time. V8's own replaces its table every few removals
// and links each old table to the next; once one of them is promoted to the old generation, all contents of
// later ones stay until the next full collection, which under load then comes every thousand requests. This
// one starts a new Map regularly, which breaks the chain.

/**
 * Number of removals, in addition to the number of entries, after which it starts a new Map: copying then
 * costs next to nothing.
 */
const RENEWED_AFTER = 64;

export class ChurnMap<K, V> {
  #map = new Map<K, V>();
  #removed = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: K): V | undefined {
    return this.#map.get(key);
  }

  has(key: K): boolean {
    return this.#map.has(key);
  }

  set(key: K, value: V): void {
    this.#map.set(key, value);
  }

  delete(key: K): boolean {
    if (!this.#map.delete(key)) return false;
    this.#removed++;
    if (this.#removed > RENEWED_AFTER + this.#map.size) this.#renew(new Map(this.#map));
    return true;
  }

  clear(): void {
    this.#renew(new Map());
  }

  /** In order of insertion, as they are now. */
  entries(): readonly (readonly [K, V])[] {
    return [...this.#map];
  }

  #renew(map: Map<K, V>): void {
    this.#map = map;
    this.#removed = 0;
  }
}

// A Map for high turnover. V8 replaces a Map's table every few removals and links each old table to the next.
// Once one is promoted to the old generation, the contents of all later ones survive until a full collection,
// which under load then runs every thousand requests. Starting a new Map regularly breaks the chain.

/** A new Map starts after this many removals plus the entry count, so copying is negligible. */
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

  /** A snapshot, in insertion order. */
  entries(): readonly (readonly [K, V])[] {
    return [...this.#map];
  }

  #renew(map: Map<K, V>): void {
    this.#map = map;
    this.#removed = 0;
  }
}

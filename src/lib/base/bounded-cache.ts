import { LRUCache } from "lru-cache";

/** A map that evicts its least recently used entry when it is full. */
export class BoundedCache<K extends {}, V extends {}> extends LRUCache<K, V> {
  constructor(maxEntries: number) {
    // The option `max` would allocate room for all entries at once.
    super({ maxSize: maxEntries, sizeCalculation: () => 1 });
  }
}

// Limits memory usage. V8 would let garbage grow to several times the size of the live data, since it does
// not know that the agent's container has 128 MiB. Collecting it earlier takes some milliseconds for every
// few hundred files.
import { getHeapStatistics } from "node:v8";
import { collectGarbage } from "#lib/process/garbage-collector.ts";

const GARBAGE_BYTES = 8 * 1024 * 1024;
const GARBAGE_PART = 0.25;

export class HeapLimiter {
  readonly #collect: () => void;
  readonly #usedBytes: () => number;
  #keptBytes: number;

  constructor(
    collect: () => void = collectGarbage,
    usedBytes: () => number = () => getHeapStatistics().used_heap_size,
  ) {
    this.#collect = collect;
    this.#usedBytes = usedBytes;
    this.#keptBytes = usedBytes();
  }

  /** Called after work that creates garbage. */
  collectIfGrown(): void {
    if (this.#usedBytes() < this.#keptBytes * (1 + GARBAGE_PART) + GARBAGE_BYTES) return;
    this.#collect();
    this.#keptBytes = this.#usedBytes();
  }
}

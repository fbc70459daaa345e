// Limits concurrent external calls for each server, across all threads of this node. Each server has a
// counter in shared memory, found by the hash of its name. Servers whose hashes collide share the limit.
import { utf8 } from "#lib/base/bytes.ts";

const CELLS = 4096;
/** Each kind of counter has its own cells, so that a collision cannot make a call wait for itself. */
const [SLOW_CELLS, GROUP_CELLS, NODE_CELL] = [CELLS, 2 * CELLS, 3 * CELLS];
const NODE_WIDTH = 256;
export const DEFAULT_WIDTH = 4;

export class ConnectionSlots {
  readonly #cells: Int32Array;

  /** @param memory created by `memory()` on one thread and passed to the others */
  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory);
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer((NODE_CELL + 1) * Int32Array.BYTES_PER_ELEMENT);
  }

  /**
   * Waits for a slot.
   * @param slowGroup slow calls leave one slot to other calls, and each group leaves one more to other groups
   * @returns a function that releases it; undefined: `signal` was aborted
   */
  async take(
    server: string,
    width: number,
    signal: AbortSignal,
    slowGroup?: string,
  ): Promise<(() => void) | undefined> {
    const own = cellOf(server);
    const limits: [cell: number, width: number][] = [
      [own, width],
      [NODE_CELL, NODE_WIDTH],
    ];
    if (slowGroup !== undefined)
      limits.unshift([GROUP_CELLS + cellOf(server + slowGroup), width - 2], [SLOW_CELLS + own, width - 1]);
    const entered: number[] = [];
    const release = (): void => {
      for (const cell of entered) this.#leave(cell);
    };
    for (const [cell, most] of limits) {
      if (!(await this.#enter(cell, Math.max(1, most), signal))) {
        release();
        return undefined;
      }
      entered.unshift(cell);
    }
    return release;
  }

  async #enter(cell: number, width: number, signal: AbortSignal): Promise<boolean> {
    const aborted = Promise.withResolvers<void>();
    const abort = (): void => aborted.resolve();
    signal.addEventListener("abort", abort, { once: true });
    try {
      while (!signal.aborted) {
        const used = Atomics.load(this.#cells, cell);
        if (used < width) {
          if (Atomics.compareExchange(this.#cells, cell, used, used + 1) === used) return true;
          continue;
        }
        await Promise.race([Atomics.waitAsync(this.#cells, cell, used).value, aborted.promise]);
      }
      return false;
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  #leave(cell: number): void {
    Atomics.sub(this.#cells, cell, 1);
    Atomics.notify(this.#cells, cell);
  }
}

/** FNV-1a. */
function cellOf(name: string): number {
  let hash = 0x811c9dc5;
  for (const byte of utf8(name)) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0) % CELLS;
}

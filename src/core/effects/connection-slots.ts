// Limits concurrent external calls for each server, across all threads of this node. Each server has a
// counter in shared memory, found by the hash of its name. Servers whose hashes collide share the limit.
//
// The waiters of a thread form a line, and only its first one watches the counter. The lines of all threads
// take turns, or a thread with a backlog would take back each slot that it releases.
import { utf8 } from "#lib/base/bytes.ts";

const CELLS = 4096;
/** Each kind of counter has its own cells, so that a collision cannot make a call wait for itself. */
const [SLOW_CELLS, GROUP_CELLS, NODE_CELL] = [CELLS, 2 * CELLS, 3 * CELLS];
/** The turns of the lines: the tickets that were drawn, and those that were served. */
const [DRAWN, SERVED] = [4 * CELLS, 8 * CELLS];
const NODE_WIDTH = 256;
export const DEFAULT_WIDTH = 4;

export class ConnectionSlots {
  readonly #cells: Int32Array;
  /** By cell and width: the functions that admit the waiters, oldest first. */
  readonly #lines = new Map<string, Set<() => void>>();

  /** @param memory created by `memory()` on one thread and passed to the others */
  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory);
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer((SERVED + 4 * CELLS) * Int32Array.BYTES_PER_ELEMENT);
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

  /** Waits until no other call has this turn. @returns as `take` */
  async takeTurn(name: string, signal: AbortSignal): Promise<(() => void) | undefined> {
    const cell = GROUP_CELLS + cellOf(name);
    return (await this.#enter(cell, 1, signal)) ? () => this.#leave(cell) : undefined;
  }

  #enter(cell: number, width: number, signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return Promise.resolve(false);
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const name = `${cell} ${width}`;
    const line = this.#lines.get(name) ?? new Set();
    const admit = (): void => {
      signal.removeEventListener("abort", giveUp);
      line.delete(admit);
      resolve(true);
    };
    const giveUp = (): void => {
      line.delete(admit);
      // An empty line passes its turn on.
      if (line.size === 0) Atomics.notify(this.#cells, cell);
      resolve(false);
    };
    signal.addEventListener("abort", giveUp, { once: true });
    line.add(admit);
    if (!this.#lines.has(name)) void this.#serve(name, line, { cell, width });
    return promise;
  }

  async #serve(
    name: string,
    line: Set<() => void>,
    { cell, width }: { cell: number; width: number },
  ): Promise<void> {
    const cells = this.#cells;
    // Each width has its own turns, so that a narrow limit does not hold up a wider one.
    const turn = cell - (cell % CELLS) + ((cell + width) % CELLS);
    this.#lines.set(name, line);
    while (line.size > 0) {
      const ticket = Atomics.add(cells, DRAWN + turn, 1);
      for (
        let now = Atomics.load(cells, SERVED + turn);
        now !== ticket;
        now = Atomics.load(cells, SERVED + turn)
      )
        await Atomics.waitAsync(cells, SERVED + turn, now).value;
      while (line.size > 0) {
        const used = Atomics.load(cells, cell);
        if (used >= width) await Atomics.waitAsync(cells, cell, used).value;
        else if (Atomics.compareExchange(cells, cell, used, used + 1) === used) break;
      }
      const [admit] = line;
      admit?.();
      Atomics.add(cells, SERVED + turn, 1);
      Atomics.notify(cells, SERVED + turn);
    }
    this.#lines.delete(name);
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

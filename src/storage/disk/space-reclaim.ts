// Decides when to rewrite the state without its deleted records, which returns their space to the disk.
import type { DiskSpaceLevel } from "./disk-space.ts";

export interface SpaceReclaimOptions {
  /** How many batches the store has written. */
  readonly writes: () => number;
  /** Calls `ended` whether it succeeds or not. */
  readonly compact: (ended: () => void) => void;
}

const MIN_PAUSE_MS = 2000;
/** A pause lasts this many times as long as the compaction before it. Cleanup soon waits for the space. */
const PAUSE_FACTOR = { short: 10, reserved: 1, none: 1 };

export class SpaceReclaim {
  readonly #options: SpaceReclaimOptions;
  #compacted = 0;
  #startedAtMs = 0;
  #runningAtMs = Number.NEGATIVE_INFINITY;
  #isInProgress = false;

  constructor(options: SpaceReclaimOptions) {
    this.#options = options;
  }

  /** Called at each tick. */
  tick(level: DiskSpaceLevel, nowMs: number): void {
    const { writes, compact } = this.#options;
    if (this.#isInProgress) this.#runningAtMs = nowMs;
    if (this.#isInProgress || level === "ample" || writes() === this.#compacted) return;
    const pauseMs = Math.max(MIN_PAUSE_MS, (this.#runningAtMs - this.#startedAtMs) * PAUSE_FACTOR[level]);
    if (nowMs < this.#runningAtMs + pauseMs) return;
    this.#isInProgress = true;
    this.#startedAtMs = nowMs;
    this.#runningAtMs = nowMs;
    this.#compacted = writes();
    compact(() => {
      this.#isInProgress = false;
    });
  }
}

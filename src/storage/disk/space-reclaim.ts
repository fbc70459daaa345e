// Decides when to rewrite the state without its deleted records, which returns their space to the disk.
import type { StateWrite } from "../state/applied-state.ts";
import type { DiskSpaceLevel } from "./disk-space.ts";

export interface SpaceReclaimOptions {
  /** The size of a key's current value; 0 if there is none. */
  readonly sizeOf: (key: string) => number;
  /** Calls `ended` whether it succeeds or not. */
  readonly compact: (ended: () => void) => void;
}

/** A compaction takes room from logins while it runs, so it must be worth that. */
const WORTH_BYTES = 1024 * 1024;
const MIN_PAUSE_MS = 2000;
/** A pause lasts this many times as long as the compaction before it. Cleanup soon waits for the space. */
const PAUSE_FACTOR = { short: 10, reserved: 1, none: 1 };

export class SpaceReclaim {
  readonly #options: SpaceReclaimOptions;
  /** By which the records have shrunk since the last compaction. It is counted only on a full disk. */
  #freedBytes = Number.POSITIVE_INFINITY;
  #hasWrites = false;
  #startedAtMs = 0;
  #runningAtMs = Number.NEGATIVE_INFINITY;
  #isInProgress = false;

  constructor(options: SpaceReclaimOptions) {
    this.#options = options;
  }

  /** Called before the batch is written. */
  note(level: DiskSpaceLevel, batch: readonly StateWrite[]): void {
    this.#hasWrites = true;
    if (level === "ample") this.#freedBytes = Number.POSITIVE_INFINITY;
    else
      for (const { key, value } of batch)
        this.#freedBytes += Math.max(0, this.#options.sizeOf(key) - (value?.length ?? 0));
  }

  /** Called at each tick. */
  tick(level: DiskSpaceLevel, nowMs: number): void {
    if (this.#isInProgress) this.#runningAtMs = nowMs;
    if (this.#isInProgress || level === "ample" || !this.#hasWrites) return;
    if (level === "short" && this.#freedBytes < WORTH_BYTES) return;
    const pauseMs = Math.max(MIN_PAUSE_MS, (this.#runningAtMs - this.#startedAtMs) * PAUSE_FACTOR[level]);
    if (nowMs < this.#runningAtMs + pauseMs) return;
    this.#isInProgress = true;
    this.#startedAtMs = nowMs;
    this.#runningAtMs = nowMs;
    this.#freedBytes = 0;
    this.#hasWrites = false;
    this.#options.compact(() => {
      this.#isInProgress = false;
    });
  }
}

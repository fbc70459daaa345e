// The durations of the log's last few writes, which tell a slow disk from a single pause.

const COUNT = 3;
/** An idle node forgets them, because it cannot see its disk recover. */
const RECENT_MS = 300_000;

export class RecentWrites {
  readonly #durationsMs = new Float64Array(COUNT);
  #count = 0;
  #lastAtMs = 0;

  add(durationMs: number, nowMs: number): void {
    this.#durationsMs[this.#count++ % COUNT] = durationMs;
    this.#lastAtMs = nowMs;
  }

  /** 0: there were too few lately. */
  fastestMs(nowMs: number): number {
    return nowMs - this.#lastAtMs < RECENT_MS ? Math.min(...this.#durationsMs) : 0;
  }
}

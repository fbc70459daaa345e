// Durations as Vault's summaries show them: count and sum since the start, quantiles of the recent past. The
// recent past is a pair of small histograms: the one being filled and the one before it.
import { BUCKETS, bucketOf, type RecentBuckets } from "./buckets.ts";

/** The measurements of a timer in one interval, as Vault's JSON form shows them. */
export interface IntervalTally {
  readonly count: number;
  readonly sum: number;
  readonly sumOfSquares: number;
  readonly min: number;
  readonly max: number;
}

export const NO_TALLY: IntervalTally = { count: 0, sum: 0, sumOfSquares: 0, min: 0, max: 0 };

export function addTallies(a: IntervalTally, b: IntervalTally): IntervalTally {
  if (a.count === 0) return b;
  if (b.count === 0) return a;
  return {
    count: a.count + b.count,
    sum: a.sum + b.sum,
    sumOfSquares: a.sumOfSquares + b.sumOfSquares,
    min: Math.min(a.min, b.min),
    max: Math.max(a.max, b.max),
  };
}

const NONE: RecentBuckets = { firstBucket: 0, counts: new Uint32Array(0) };

export class Timer {
  #count = 0;
  #sum = 0;
  /** For the current interval. */
  #startCount = 0;
  #startSum = 0;
  #sumOfSquares = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = 0;
  #lastTally: IntervalTally | undefined;
  /** Created at the first observation: most timers of most mounts stay idle. */
  #filling: Uint32Array | undefined;
  #filled: Uint32Array | undefined;

  /** @param times how many observations had this duration */
  observe(ms: number, times = 1): void {
    this.#count += times;
    this.#sum += ms * times;
    this.#sumOfSquares += ms * ms * times;
    if (ms < this.#min) this.#min = ms;
    if (ms > this.#max) this.#max = ms;
    this.#filling ??= new Uint32Array(BUCKETS);
    const counts = this.#filling;
    const bucket = bucketOf(ms);
    counts[bucket] = (counts[bucket] ?? 0) + times;
  }

  get count(): number {
    return this.#count;
  }

  get sum(): number {
    return this.#sum;
  }

  /** The last whole interval; undefined before the first. */
  get lastTally(): IntervalTally | undefined {
    return this.#lastTally;
  }

  get tally(): IntervalTally {
    const count = this.#count - this.#startCount;
    return {
      count,
      sum: this.#sum - this.#startSum,
      sumOfSquares: this.#sumOfSquares,
      min: count === 0 ? 0 : this.#min,
      max: this.#max,
    };
  }

  get recent(): RecentBuckets {
    const both = sumOf(this.#filling, this.#filled);
    return both === undefined ? NONE : trimmed(both);
  }

  /** Closes the current interval. @param ages whether to rotate the two histograms too */
  turn(ages: boolean): void {
    this.#lastTally = this.tally;
    this.#startCount = this.#count;
    this.#startSum = this.#sum;
    this.#sumOfSquares = 0;
    this.#min = Number.POSITIVE_INFINITY;
    this.#max = 0;
    if (!ages) return;
    const emptied = this.#filled;
    emptied?.fill(0);
    this.#filled = this.#filling;
    this.#filling = emptied;
  }
}

function sumOf(a: Uint32Array | undefined, b: Uint32Array | undefined): Uint32Array | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return a.map((count, at) => count + (b[at] ?? 0));
}

function trimmed(counts: Uint32Array): RecentBuckets {
  const firstBucket = counts.findIndex((count) => count > 0);
  if (firstBucket < 0) return NONE;
  return { firstBucket, counts: counts.slice(firstBucket, counts.findLastIndex((count) => count > 0) + 1) };
}

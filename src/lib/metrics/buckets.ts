// A logarithmic scale for milliseconds: eight buckets to each doubling, from a microsecond to twelve days.
// The bucket is read from the number's own bits, so that observing needs neither a logarithm nor a search.
const PARTS_BITS = 3;
const PARTS = 1 << PARTS_BITS;
/** 2^-10 ms is about a microsecond. */
const MIN_EXPONENT = -10;
const DOUBLINGS = 40;

/** Number of buckets. Values outside the scale count in the first or the last. */
export const BUCKETS = DOUBLINGS * PARTS;

const EXPONENT_BIAS = 1023;
const FIRST = (EXPONENT_BIAS + MIN_EXPONENT) << PARTS_BITS;
const number = new Float64Array(1);
const words = new Uint32Array(number.buffer);
/** The word that holds sign, exponent and the first bits of the fraction. */
const HIGH = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1 ? 1 : 0;
const FRACTION_BITS_IN_HIGH = 20;

export function bucketOf(ms: number): number {
  number[0] = Math.max(ms, 0);
  const bucket = ((words[HIGH] ?? 0) >>> (FRACTION_BITS_IN_HIGH - PARTS_BITS)) - FIRST;
  return bucket < 0 ? 0 : bucket >= BUCKETS ? BUCKETS - 1 : bucket;
}

/** The middle of a bucket: at most one sixteenth from any value in it. */
export function middleOf(bucket: number): number {
  const doubling = 2 ** (MIN_EXPONENT + Math.floor(bucket / PARTS));
  return doubling * (1 + ((bucket % PARTS) + 0.5) / PARTS);
}

/** The recent past, as threads send it: counts from `firstBucket` on, without empty outer buckets. */
export interface RecentBuckets {
  readonly firstBucket: number;
  readonly counts: Uint32Array;
}

/** NaN when nothing was observed, as in Prometheus' own summaries. At most a sixteenth off. */
export function quantileOf({ firstBucket, counts }: RecentBuckets, quantile: number): number {
  const total = counts.reduce((sum, count) => sum + count, 0);
  const rank = Math.max(1, Math.ceil(quantile * total));
  let seen = 0;
  for (const [at, count] of counts.entries()) {
    seen += count;
    if (seen >= rank) return middleOf(firstBucket + at);
  }
  return Number.NaN;
}

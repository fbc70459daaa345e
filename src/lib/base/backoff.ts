// Exponential backoff. A caller that needs jitter applies it to the result.

export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/**
 * The delay after a run of failures: `firstMs` after the first, and twice as long after each further one, up
 * to `maxMs`.
 * @param failures counted from 1
 */
export function backoffMs(failures: number, backoff: Backoff): number {
  // 2 ** 1024 is Infinity, which would make NaN of a first delay of zero.
  const doublings = Math.min(Math.max(failures - 1, 0), 1023);
  return Math.min(backoff.firstMs * 2 ** doublings, backoff.maxMs);
}

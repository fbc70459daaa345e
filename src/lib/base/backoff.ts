// Exponential backoff. A caller that needs jitter applies it to the result.

export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
  /** The growth from one delay to the next. Default: 2. */
  readonly factor?: number;
}

/**
 * The delay after a run of failures: `firstMs` after the first, and longer after each further one, up to
 * `maxMs`.
 * @param failures counted from 1
 */
export function backoffMs(failures: number, backoff: Backoff): number {
  const { firstMs, maxMs, factor = 2 } = backoff;
  // 2 ** 1024 is Infinity, which would make NaN of a first delay of zero.
  const steps = Math.min(Math.max(failures - 1, 0), 1023);
  return Math.min(firstMs * factor ** steps, maxMs);
}

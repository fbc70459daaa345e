// Large policies, or those of many callers, take too long to compile in one turn of the event loop.
// Repeatable work gets this error wherever it requests such an ACL: for a token, a grant or its delegator.
export class PoliciesLoading extends Error {
  readonly key: string;
  /** Caches large policies in slices, and waits until the thread can compile. @throws VaultError sealed */
  readonly load: () => Promise<void>;

  constructor(key: string, load: () => Promise<void>) {
    super("the policies are not loaded yet");
    this.key = key;
    this.load = load;
  }
}

/** Set only during a synchronous call, so concurrent requests cannot see each other's value. */
let isRepeatable = false;

export function canWaitForPolicies(): boolean {
  return isRepeatable;
}

/** @param work synchronous and without effects @throws PoliciesLoading */
export function withoutBlocking<T>(work: () => T): T {
  const before = isRepeatable;
  isRepeatable = true;
  try {
    return work();
  } finally {
    isRepeatable = before;
  }
}

/**
 * Runs `work` now if its policies are loaded.
 * @param again default: `work` @returns otherwise a function that loads them and runs `again`
 */
export function nowOrAfterLoading<T>(work: () => T, again = work): T | (() => Promise<T>) {
  try {
    return withoutBlocking(work);
  } catch (error) {
    if (error instanceof PoliciesLoading) return () => withPoliciesLoaded(again);
    throw error;
  }
}

/** Repeats `work` until all the policies that it needs are loaded. @param work as for `withoutBlocking` */
export async function withPoliciesLoaded<T>(work: () => T): Promise<T> {
  for (const loaded = new Set<string>(); ;) {
    try {
      return withoutBlocking(work);
    } catch (error) {
      if (!(error instanceof PoliciesLoading)) throw error;
      await error.load();
      // The cache has changed since the first load, and may again. Blocking once bounds the loop.
      if (loaded.has(error.key)) return work();
      loaded.add(error.key);
    }
  }
}

// A short-lived cache. Concurrent lookups of one key share a request.

export interface TimedValue<T> {
  readonly value: T;
  readonly ttlMs: number;
}

interface Kept<T> {
  readonly response: Promise<TimedValue<T>>;
  /** Infinite while pending. */
  endsAtMs: number;
}

const MAX_ENTRIES = 4096;

export class ShortMemory<T> {
  readonly #kept = new Map<string, Kept<T>>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  delete(key: string): void {
    this.#kept.delete(key);
  }

  /** @returns also whether it was a cache hit. Failures are not cached */
  async get(key: string, ask: () => Promise<TimedValue<T>>): Promise<{ value: T; isRemembered: boolean }> {
    const known = this.#kept.get(key);
    if (known !== undefined && known.endsAtMs > this.#nowMs())
      return { value: (await known.response).value, isRemembered: true };
    const entry: Kept<T> = { response: ask(), endsAtMs: Number.POSITIVE_INFINITY };
    this.#kept.delete(key);
    this.#kept.set(key, entry);
    const [oldest] = this.#kept.keys();
    if (this.#kept.size > MAX_ENTRIES && oldest !== undefined) this.#kept.delete(oldest);
    try {
      const { value, ttlMs } = await entry.response;
      entry.endsAtMs = this.#nowMs() + ttlMs;
      return { value, isRemembered: false };
    } catch (error) {
      if (this.#kept.get(key) === entry) this.#kept.delete(key);
      throw error;
    }
  }
}

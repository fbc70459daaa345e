// Falls back on the cluster's last response while it is unavailable or slow.
import { BrokerRejection } from "../broker-rejection.ts";

const MAX_ENTRIES = 4096;
/** Bounds how long an outage hides that a token has expired or was revoked. */
const MAX_AGE_MS = 60 * 60_000;
/** Wait before falling back; the API client itself retries for much longer. */
const PATIENCE_MS = 2000;
const UNAVAILABLE = 503;

const isOutage = (error: unknown): boolean =>
  error instanceof BrokerRejection && error.status === UNAVAILABLE;

export class LastKnown<T> {
  readonly #kept = new Map<string, { readonly value: T; readonly atMs: number }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** @param current the pending request. If it is denied, the last response is dropped */
  get(key: string, current: Promise<T>): Promise<T> {
    const tracked = this.#track(key, current);
    const last = this.#kept.get(key);
    if (last === undefined || this.#nowMs() - last.atMs > MAX_AGE_MS) return tracked;
    return new Promise((resolve, reject) => {
      const patience = setTimeout(resolve, PATIENCE_MS, last.value);
      void tracked
        .then(resolve, (error: unknown) => (isOutage(error) ? resolve(last.value) : reject(error)))
        .finally(() => clearTimeout(patience));
    });
  }

  async #track(key: string, current: Promise<T>): Promise<T> {
    try {
      const value = await current;
      this.#kept.delete(key);
      this.#kept.set(key, { value, atMs: this.#nowMs() });
      const [oldest] = this.#kept.keys();
      if (this.#kept.size > MAX_ENTRIES && oldest !== undefined) this.#kept.delete(oldest);
      return value;
    } catch (error) {
      if (!isOutage(error)) this.#kept.delete(key);
      throw error;
    }
  }
}

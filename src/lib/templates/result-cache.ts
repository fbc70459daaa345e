// Caches results with random parts, such as a salt, so that a file or Secret is stable across renderings.
import { digestOf } from "#lib/crypto/hash-function.ts";

const MAX_KEPT = 10_000;

export class ResultCache<T> {
  /** By digest, so that no password is kept. */
  readonly #results = new Map<string, T>();

  /** @param source everything that the result depends on */
  resultOf(source: string, make: () => T): T {
    const key = Buffer.from(digestOf("sha2-256", Buffer.from(source))).toString("base64");
    const known = this.#results.get(key);
    const result = known ?? make();
    // Evicts the least recently used entry first.
    this.#results.delete(key);
    const [oldest] = this.#results.keys();
    if (this.#results.size >= MAX_KEPT && oldest !== undefined) this.#results.delete(oldest);
    this.#results.set(key, result);
    return result;
  }
}

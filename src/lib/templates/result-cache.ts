// Caches results with random parts, such as a salt, so that a file or Secret is stable across renderings.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";

const MAX_KEPT = 10_000;

export class ResultCache<T extends {}> {
  /** By digest, so that no password is kept. */
  readonly #results = new BoundedCache<string, T>(MAX_KEPT);

  /** @param source everything that the result depends on */
  resultOf(source: string, make: () => T): T {
    const key = Buffer.from(digestOf("sha2-256", Buffer.from(source))).toString("base64");
    const result = this.#results.get(key) ?? make();
    this.#results.set(key, result);
    return result;
  }
}

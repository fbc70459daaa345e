// Caches external responses and expensive results across the retries of a handler. Providers accept some
// requests only once, and waiting again would make another conflict likely.
import type { Request } from "#sdk/logical/request.ts";

interface Kept {
  readonly id: string;
  readonly settings: string;
  readonly outcome: Promise<unknown>;
}

export class OncePerRequest {
  /** Keyed by the parameters, which all attempts share. Other requests may share an empty map, too. */
  readonly #kept = new WeakMap<object, Kept>();

  /** @param settings other inputs of the result; it is fetched again if they change */
  run<T>({ id, parameters }: Request, ask: () => Promise<T>, settings = ""): Promise<T> {
    const kept = this.#kept.get(parameters);
    if (kept?.id === id && kept.settings === settings) return kept.outcome as Promise<T>;
    const outcome = ask();
    this.#kept.set(parameters, { id, settings, outcome });
    return outcome;
  }
}

export class CachedByKey<T> {
  #last: { readonly key: string; readonly made: T } | undefined;

  /** @param key all inputs of the result */
  get(key: string, make: () => T): T {
    if (this.#last?.key !== key) this.#last = { key, made: make() };
    return this.#last.made;
  }
}

// A handler runs again after a conflict. Answers of others, and results of long computations, then serve the
// second run too: providers answer some questions only once, and more waiting makes the next conflict likely.
import type { Request } from "#sdk/logical/request.ts";

interface Kept {
  readonly settings: string;
  readonly outcome: Promise<unknown>;
}

export class OncePerRequest {
  /** By the parameters of the request, which all of its runs share. */
  readonly #kept = new WeakMap<object, Kept>();

  /** @param settings what the outcome depends on besides the request: it is asked anew when they differ */
  run<T>({ parameters }: Request, ask: () => Promise<T>, settings = ""): Promise<T> {
    const kept = this.#kept.get(parameters);
    if (kept?.settings === settings) return kept.outcome as Promise<T>;
    const outcome = ask();
    this.#kept.set(parameters, { settings, outcome });
    return outcome;
  }
}

export class CachedByKey<T> {
  #last: { readonly key: string; readonly made: T } | undefined;

  /** @param key all that it depends on */
  get(key: string, make: () => T): T {
    if (this.#last?.key !== key) this.#last = { key, made: make() };
    return this.#last.made;
  }
}

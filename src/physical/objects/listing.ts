// Rules that the paged listings of all object stores share.

/** A page may be empty, for example behind many delete markers, but not this many in a row. */
const MAX_EMPTY_PAGES = 1000;

/** Stops a listing that makes no progress. */
export class ListingProgress {
  readonly #service: string;
  readonly #tokens = new Set<string>();
  #emptyPages = 0;

  constructor(service: string) {
    this.#service = service;
  }

  /** Call before following `token`. @param count entries of the page that had it @throws Error */
  follow(token: string, count: number): void {
    this.#emptyPages = count === 0 ? this.#emptyPages + 1 : 0;
    if (this.#tokens.has(token))
      throw new Error(`${this.#service} returned the same page of a listing twice`);
    if (this.#emptyPages > MAX_EMPTY_PAGES)
      throw new Error(`${this.#service} returned more than ${MAX_EMPTY_PAGES} empty pages of a listing`);
    this.#tokens.add(token);
  }
}

/**
 * The part of `key` after `prefix`, with any further directories. Servers escape the configured path in
 * different ways, so its directories are counted, not compared.
 */
export function afterPrefix(key: string, prefix: string): string {
  const segments = prefix.split("/");
  const rest = key.split("/").slice(segments.length - 1);
  return rest.join("/").slice(segments.at(-1)?.length);
}

// The live data as a staged core sees it: records that a repeated import replaces are hidden.
import type { ChildRange, EntryRange, KeyRange, KvReader, StoredValue } from "#storage/kv-store.ts";

const PAGE = 500;

interface Reading<T> {
  readonly read: (range: KeyRange) => Promise<T[]>;
  /** The cursor for the next page. */
  readonly nameOf: (found: T) => string;
  readonly isVisible: (found: T) => boolean;
}

export class WithoutEarlierImport implements KvReader {
  readonly #live: KvReader;
  readonly #versions: ReadonlySet<number>;
  readonly #prefixes: string[] = [];
  readonly #wholePrefixes: string[] = [];
  readonly #discarded = new Set<string>();

  constructor(live: KvReader, versions: ReadonlySet<number>) {
    this.#live = live;
    this.#versions = versions;
  }

  /** Hides the imported records below these prefixes. */
  hide(...prefixes: readonly string[]): void {
    this.#prefixes.push(...prefixes);
  }

  /** Hides every record below these prefixes, regardless of its version. */
  hideWhole(...prefixes: readonly string[]): void {
    this.#wholePrefixes.push(...prefixes);
    this.hide(...prefixes);
  }

  /** Hides these records below the prefixes, regardless of their version. */
  discard(keys: Iterable<string>): void {
    for (const key of keys) this.#discarded.add(key);
  }

  /** Whether the record exists and was created or changed in this cluster since the imports. */
  isWrittenHere(key: string): boolean {
    const found = this.#live.get(key);
    return found !== undefined && !this.#versions.has(found.version);
  }

  get(key: string): StoredValue | undefined {
    const found = this.#live.get(key);
    return found && this.#isHidden(key, found) ? undefined : found;
  }

  keys(range: KeyRange): Promise<string[]> {
    if (this.#prefixes.length === 0) return this.#live.keys(range);
    const read = (page: KeyRange) => this.#live.keys(page);
    return visible(range, { read, nameOf: String, isVisible: (key) => this.get(key) !== undefined });
  }

  entries({ prefix, after, limit }: EntryRange): Promise<[string, StoredValue][]> {
    // Without `maxBytes`: `visible` takes a short page for the last one.
    const range = { prefix, after, limit };
    return visible(range, {
      read: (page) => this.#live.entries(page),
      nameOf: ([key]) => key,
      isVisible: ([key, value]) => !this.#isHidden(key, value),
    });
  }

  children(range: ChildRange): Promise<string[]> {
    return visible(range, {
      read: (page) => this.#live.children(page),
      nameOf: String,
      // A folder may turn out to be empty.
      isVisible: (name) => name.endsWith("/") || this.get(range.prefix + name) !== undefined,
    });
  }

  /** Keys that are hidden, page by page. */
  async *hidden(): AsyncGenerator<readonly string[]> {
    for (const prefix of this.#prefixes) {
      let after: string | undefined;
      for (;;) {
        const page = await this.#live.entries({ prefix, after, limit: PAGE });
        yield page.filter(([key, value]) => this.#isHidden(key, value)).map(([key]) => key);
        if (page.length < PAGE) break;
        after = page.at(-1)?.[0];
      }
    }
  }

  #isHidden(key: string, { version }: StoredValue): boolean {
    const isImported = this.#versions.has(version) || this.#discarded.has(key);
    return (isImported ? this.#prefixes : this.#wholePrefixes).some((prefix) => key.startsWith(prefix));
  }
}

/** Fills the range's limit with visible items, skipping hidden ones. */
async function visible<T>(range: KeyRange, { read, nameOf, isVisible }: Reading<T>): Promise<T[]> {
  const found: T[] = [];
  let { after } = range;
  for (;;) {
    const page = await read({ ...range, after });
    found.push(...page.filter(isVisible));
    const last = page.at(-1);
    if (last === undefined || page.length < range.limit || found.length >= range.limit)
      return found.slice(0, range.limit);
    after = nameOf(last);
  }
}

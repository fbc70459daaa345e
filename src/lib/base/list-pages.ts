// The warnings on a list that `pagination_limit` or a server limit has truncated, and how to get the rest.

const TRUNCATED = /^pagination_limit shows only \d+ names: continue with after=(.+)$/s;
const MAX_PAGES = 100_000;

interface Page {
  readonly data: unknown;
  readonly warnings: readonly string[] | undefined;
}

export function truncationWarning(names: readonly string[]): string {
  return `pagination_limit shows only ${names.length} names: continue with after=${names.at(-1)}`;
}

const AT_LIMIT = "the list stops at ";

/** @param rest how to get the other entries */
export function limitWarning(count: number, rest: string): string {
  return `${AT_LIMIT}${count} entries, and there may be more: ${rest}`;
}

/** For clients that otherwise ignore the warnings of a read. */
export function limitWarningsIn(warnings: Page["warnings"]): string[] {
  return warnings?.filter((warning) => warning.startsWith(AT_LIMIT)) ?? [];
}

/** The `after` of the next page. `undefined`: the list is complete. */
export function nextPageAfter(warnings: Page["warnings"]): string | undefined {
  return warnings?.map((warning) => TRUNCATED.exec(warning)?.[1]).find((after) => after !== undefined);
}

/** @param fetchPage returns `undefined` if there are no names @throws Error if the pages never end */
export async function allPages<P extends Page>(
  fetchPage: (after: string | undefined) => Promise<P | undefined>,
): Promise<P[]> {
  const pages: P[] = [];
  const seen = new Set<string>();
  for (let after: string | undefined; pages.length < MAX_PAGES;) {
    const page = await fetchPage(after);
    if (!page) return pages;
    pages.push(page);
    // A wrapped response has no data.
    const next = page.data ? nextPageAfter(page.warnings) : undefined;
    if (next === undefined) return pages;
    if (seen.has(next)) throw new Error("the server repeats a page of the list");
    seen.add(next);
    after = next;
  }
  throw new Error(`the list has more than ${MAX_PAGES} pages`);
}

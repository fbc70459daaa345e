// The warning on a list that a policy's `pagination_limit` has truncated, and how clients get the rest.

const TRUNCATED = /^pagination_limit shows only \d+ names: continue with after=(.+)$/s;
const MAX_PAGES = 100_000;

interface Page {
  readonly data: unknown;
  readonly warnings: readonly string[] | undefined;
}

export function truncationWarning(names: readonly string[]): string {
  return `pagination_limit shows only ${names.length} names: continue with after=${names.at(-1)}`;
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
  for (let after: string | undefined; pages.length < MAX_PAGES; ) {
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

// Paginated lists of external systems, whose Link header names the next page (RFC 8288).
import { EgressError, type EgressExchangeResponse } from "#sdk/logical/egress.ts";

const NEXT = /<([^>]*)>\s*;[^,]*\brel="?(?:[^",;]* )?next\b/;
const MAX_PAGES = 100;

/**
 * @param target path and query of this page, the base of relative links
 * @returns path and query of the next page; the host is dropped, since only the configured one is called
 */
export function nextPageOf(
  { headers }: Pick<EgressExchangeResponse, "headers">,
  target: string,
): string | undefined {
  const address = NEXT.exec(String(headers.link ?? ""))?.[1];
  const next = address === undefined ? null : URL.parse(address, `https://server${target}`);
  return next ? next.pathname + next.search : undefined;
}

export interface Page<T> {
  readonly items: readonly T[];
  /** Absent on the last page. */
  readonly next: string | undefined;
}

/** @param read fetches a page by path and query @throws EgressError if there are too many pages */
export async function allPages<T>(first: string, read: (target: string) => Promise<Page<T>>): Promise<T[]> {
  const all: T[] = [];
  let target: string | undefined = first;
  for (let pages = 0; target !== undefined; pages++) {
    if (pages === MAX_PAGES)
      throw new EgressError("unusable answer", `a list has more than ${MAX_PAGES} pages`);
    const page: Page<T> = await read(target);
    all.push(...page.items);
    target = page.next;
  }
  return all;
}

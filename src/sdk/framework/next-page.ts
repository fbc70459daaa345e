// Lists of other servers that come in pages: the header Link names the next one (RFC 8288).
import { EgressError, type EgressExchangeResponse } from "#sdk/logical/egress.ts";

const NEXT = /<([^>]*)>\s*;[^,]*\brel="?(?:[^",;]* )?next\b/;
const MAX_PAGES = 100;

/**
 * @param target path and query of this page, to which a link may be relative
 * @returns those of the next one; its host is left out, since only the configured one is asked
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
  /** Absent: it was the last one. */
  readonly next: string | undefined;
}

/** @param read a page by its path and query @throws EgressError when there is no end */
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

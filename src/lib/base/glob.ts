import { containsText, indexOfText } from "./text-search.ts";

/** Whether `text` matches a pattern in which `*` matches any string, even "". Takes linear time. */
export function matchesGlob(pattern: string, text: string): boolean {
  return matchesParts(partsOfGlob(pattern), text);
}

/** The literal strings around the wildcards. */
export interface GlobParts {
  readonly first: string;
  readonly middle: readonly string[];
  /** `undefined` if there is no wildcard. */
  readonly last: string | undefined;
}

export function partsOfGlob(pattern: string): GlobParts {
  const [first = "", ...middle] = pattern.split("*");
  const last = middle.pop();
  return { first, middle, last };
}

export function matchesParts({ first, middle, last }: GlobParts, text: string): boolean {
  if (last === undefined) return text === first;
  if (!text.startsWith(first)) return false;
  let at = first.length;
  for (const part of middle) {
    const found = indexOfText(text, part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return text.length - last.length >= at && text.endsWith(last);
}

/** `*` is a wildcard at either end of the pattern, and literal elsewhere. */
export function matchesAtEnds(pattern: string, text: string): boolean {
  const isOpenBefore = pattern.startsWith("*");
  const isOpenAfter = pattern.endsWith("*");
  const core = pattern.slice(isOpenBefore ? 1 : 0, isOpenAfter && pattern.length > 1 ? -1 : undefined);
  if (isOpenBefore && isOpenAfter) return containsText(text, core);
  if (isOpenBefore) return text.endsWith(core);
  return isOpenAfter ? text.startsWith(core) : text === core;
}

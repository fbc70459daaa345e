import type { StanzaShape } from "./key-table.ts";

/** The largest edit distance that counts as a typo. */
export const MAX_TYPOS = 2;
/** Limits the time for a file that is not a configuration of this program. */
const MAX_SEARCHES = 100;

export interface UnknownKey {
  readonly advice: string;
  /** It stands for a key that restricts, so to ignore it would allow more than the file says. */
  readonly isError?: boolean;
}

/**
 * Returns a function that explains an unknown key: misspelled, or valid in another of `stanzas`.
 * @param restricting matches the keys that restrict
 */
export function unknownKeyAdvisor(
  stanzas: readonly StanzaShape[],
  restricting?: RegExp,
): (key: string, shape: StanzaShape) => UnknownKey {
  let searches = 0;
  return (key, shape) => {
    const home = stanzas.find((other) => other !== shape && Object.hasOwn(other.keys, key));
    const meant = home ? key : searches++ < MAX_SEARCHES ? nearest(key, shape) : undefined;
    if (meant === undefined) return { advice: "unknown key; it has no effect" };
    const advice = home
      ? `unknown key here; move it ${home.title === "" ? "to the top level" : `to ${home.title}`}`
      : `unknown key; did you mean ${meant}?`;
    return { advice, isError: restricting?.test(meant) === true };
  };
}

function nearest(key: string, shape: StanzaShape): string | undefined {
  return Object.keys(shape.keys)
    .map((known) => ({ known, typos: typosBetween(known, key) }))
    .filter(({ known, typos }) => typos <= MAX_TYPOS && typos < known.length / 3)
    .sort((a, b) => a.typos - b.typos)[0]?.known;
}

/** The Levenshtein distance, up to MAX_TYPOS. */
export function typosBetween(a: string, b: string): number {
  if (Math.abs(a.length - b.length) > MAX_TYPOS) return MAX_TYPOS + 1;
  let row = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (const [index, letter] of [...a].entries()) {
    const above = row;
    row = [index + 1];
    for (let column = 1; column <= b.length; column++) {
      const replaced = (above[column - 1] ?? 0) + (letter === b[column - 1] ? 0 : 1);
      row.push(Math.min(replaced, (above[column] ?? 0) + 1, (row[column - 1] ?? 0) + 1));
    }
  }
  return row[b.length] ?? 0;
}

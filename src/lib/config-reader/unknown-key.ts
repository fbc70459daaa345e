import type { StanzaShape } from "./key-table.ts";

/** The largest edit distance that counts as a typo. */
export const MAX_TYPOS = 2;
/** Limits the time for a file that is not a configuration of this program. */
const MAX_SEARCHES = 100;

/** Returns a function that explains an unknown key: misspelled, or valid in another of `stanzas`. */
export function unknownKeyAdvisor(
  stanzas: readonly StanzaShape[],
): (key: string, shape: StanzaShape) => string {
  let searches = 0;
  return (key, shape) => {
    const home = stanzas.find((other) => other !== shape && Object.hasOwn(other.keys, key));
    if (home !== undefined) {
      return `unknown key here; move it ${home.title === "" ? "to the top level" : `to ${home.title}`}`;
    }
    const near = searches++ < MAX_SEARCHES ? nearest(key, shape) : undefined;
    return near === undefined ? "unknown key; it has no effect" : `unknown key; did you mean ${near}?`;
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

/** @returns the word that is at most two edits away, the nearest if there are several */
export function nearestWord(typed: string, words: Iterable<string>): string | undefined {
  const [nearest] = [...words]
    .map((word) => ({ word, edits: distance(word, typed) }))
    .filter(({ word, edits }) => edits <= 2 && edits < word.length)
    .sort((a, b) => a.edits - b.edits);
  return nearest?.word;
}

/** Levenshtein's edit distance. */
export function distance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (const [i, x] of [...a].entries()) {
    const next = [i + 1];
    for (const [j, y] of [...b].entries()) {
      next.push(Math.min((row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1, (row[j] ?? 0) + (x === y ? 0 : 1)));
    }
    row = next;
  }
  return row.at(-1) ?? 0;
}

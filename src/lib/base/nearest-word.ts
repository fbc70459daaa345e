import leven, { closestMatch } from "leven";

/** @returns the nearest word that is at most two edits away, and has something left of itself after them */
export function nearestWord(typed: string, words: Iterable<string>): string | undefined {
  const near = [...words].filter((word) => leven(word, typed, { maxDistance: 3 }) < Math.min(3, word.length));
  return closestMatch(typed, near);
}

// The order of map keys (Go's internal/fmtsort): strings by bytes, nil first.
import type { Dict, Key, Value } from "./value.ts";

const RANKS = ["object", "string", "bigint", "number", "boolean"];

export function sortedEntries(dict: Dict): [Key, Value][] {
  return [...dict.entries].sort(([a], [b]) => compareKeys(a, b));
}

export function compareKeys(a: Key, b: Key): number {
  if (typeof a !== typeof b) return RANKS.indexOf(typeof a) - RANKS.indexOf(typeof b);
  if (a === null || b === null || a === b) return 0;
  return a < b ? -1 : 1;
}

/** Of byte texts: JavaScript's order of characters is that of the bytes. */
export const compareTexts = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);

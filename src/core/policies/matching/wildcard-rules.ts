// Rules with `+` segments or a final `*`, prepared for matching. No RegExp: a comparison reads the path once
// and allocates nothing.
import type { Grant } from "./grant.ts";

const SLASH = "/";
const NONE: readonly string[] = [];

export interface WildcardRule {
  /** Text before the first wildcard. A matching path begins with it. */
  readonly stem: string;
  /** The literal after each `+`, in order; each begins with a slash or is empty. */
  readonly pieces: readonly string[];
  /** Ends in `*`. */
  readonly isPrefix: boolean;
  /** As written, without the `*`. */
  readonly text: string;
  readonly grant: Grant;
  /** The names of the policies that have this path. */
  readonly policies: readonly string[];
}

/** Whether a path contains a `+` that is a whole segment. Any other `+` is literal. */
export function hasWildcardSegment(text: string): boolean {
  return firstWildcardSegment(text, 0) >= 0;
}

/** @param text without the final `*` */
export function wildcardRule(text: string, isPrefix: boolean, grant: Grant, policies = NONE): WildcardRule {
  const first = firstWildcardSegment(text, 0);
  if (first < 0) return { stem: text, pieces: NONE, isPrefix, text, grant, policies };
  const pieces: string[] = [];
  for (let at = first; at >= 0;) {
    const next = firstWildcardSegment(text, at + 1);
    pieces.push(next < 0 ? text.slice(at + 1) : text.slice(at + 1, next));
    at = next;
  }
  return { stem: text.slice(0, first), pieces, isPrefix, text, grant, policies };
}

/** Index of the first `+` at or after `from` that is a whole segment; -1: none. */
function firstWildcardSegment(text: string, from: number): number {
  for (let at = text.indexOf("+", from); at >= 0; at = text.indexOf("+", at + 1)) {
    const begins = at === 0 || text[at - 1] === SLASH;
    const ends = at + 1 === text.length || text[at + 1] === SLASH;
    if (begins && ends) return at;
  }
  return -1;
}

/** @param path begins with the rule's stem */
export function matchesAfterStem(rule: WildcardRule, path: string): boolean {
  let at = rule.stem.length;
  for (const piece of rule.pieces) {
    at = endOfSegment(path, at);
    if (!path.startsWith(piece, at)) return false;
    at += piece.length;
  }
  return rule.isPrefix || at === path.length;
}

export function endOfSegment(path: string, from: number): number {
  const slash = path.indexOf(SLASH, from);
  return slash < 0 ? path.length : slash;
}

/**
 * Negative when `a` has priority over `b` for a path that both match. As in Vault, the rule wins whose first
 * wildcard comes later, then the one without a final `*`, with fewer `+`, with the longer text, with the
 * lexically larger text.
 */
export function byPriority(a: WildcardRule, b: WildcardRule): number {
  return bySpecificity(a, b) || (a.text > b.text ? -1 : 1);
}

/** Whether `wide` matches every path that `narrow` matches. */
export function covers(wide: WildcardRule, narrow: WildcardRule): boolean {
  const [outer, inner] = [wide.text.split(SLASH), narrow.text.split(SLASH)];
  if (wide.isPrefix ? inner.length < outer.length : narrow.isPrefix || inner.length !== outer.length)
    return false;
  return outer.every((segment, at) => {
    const other = inner[at] as string;
    return wide.isPrefix && at === outer.length - 1
      ? other.startsWith(segment)
      : [other, "+"].includes(segment);
  });
}

type Paths = Pick<WildcardRule, "text" | "isPrefix">;

/** Whether some path matches both rules. */
export function overlap(a: Paths, b: Paths): boolean {
  const left = a.text.split("/");
  const right = b.text.split("/");
  if (left.length > right.length) return overlap(b, a);
  if (left.length < right.length && !a.isPrefix) return false;
  return left.every((one, at) => {
    const other = right[at] ?? "";
    if (one === other || one === "+" || other === "+") return true;
    if (a.isPrefix && at === left.length - 1 && other.startsWith(one)) return true;
    return b.isPrefix && at === right.length - 1 && one.startsWith(other);
  });
}

/** By stem, and then by rising priority. 0: the rules have the same path. */
export function byStem(a: WildcardRule, b: WildcardRule): number {
  return compareTexts(a.stem, b.stem) || bySpecificity(b, a) || compareTexts(a.text, b.text);
}

export function compareTexts(a: string, b: string): number {
  return a < b ? -1 : Number(a !== b);
}

export function bySpecificity(a: WildcardRule, b: WildcardRule): number {
  return (
    b.stem.length - a.stem.length ||
    Number(a.isPrefix) - Number(b.isPrefix) ||
    a.pieces.length - b.pieces.length ||
    b.text.length - a.text.length
  );
}

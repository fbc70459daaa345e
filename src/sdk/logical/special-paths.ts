// The access that a path of an external plugin requires.
import type { Access } from "./path.ts";

/**
 * A plugin's paths with special access. Each is exact, or a prefix ending in `*`; `+` matches one segment.
 */
export interface SpecialPaths {
  /** Usable without a token. */
  readonly open: readonly string[];
  readonly sudo: readonly string[];
}

/** @param path below the mount */
export function accessOfPlugin({ open, sudo }: SpecialPaths, path: string): Access {
  if (open.some((pattern) => matches(pattern, path))) return "none";
  return sudo.some((pattern) => matches(pattern, path)) ? "sudo" : "token";
}

function matches(pattern: string, path: string): boolean {
  const isPrefix = pattern.endsWith("*");
  const expected = isPrefix ? pattern.slice(0, -1) : pattern;
  if (!expected.includes("+")) return isPrefix ? path.startsWith(expected) : path === expected;
  const [words, given] = [expected.split("/"), path.split("/")];
  if (isPrefix ? given.length < words.length : given.length !== words.length) return false;
  return words.every((word, at) => {
    const found = given[at] ?? "";
    if (word === "+") return found !== "";
    return isPrefix && at === words.length - 1 ? found.startsWith(word) : found === word;
  });
}

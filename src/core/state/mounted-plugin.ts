// What the record of a mount stores about the plugin that serves it.
import type { Access } from "#sdk/logical/path.ts";

/** Paths with special access rules. Each is exact, or a prefix that ends in `*`; `+` matches one segment. */
export interface SpecialPaths {
  /** Usable without a token. */
  readonly open: readonly string[];
  readonly sudo: readonly string[];
}

export interface MountedPlugin {
  /** The requested version; "": the pinned one, or the one registered without a version. */
  readonly version: string;
  /** The binary that was started last. */
  readonly running: { readonly version: string; readonly sha256: string };
  /** As the plugin reported them. They are stored so that any node can authorize without the plugin. */
  readonly paths: SpecialPaths;
  /** The UUID by which the plugin names its records; absent: the mount's. Imported mounts keep theirs. */
  readonly backendUuid?: string;
  /** Id of the last reload. A process started before it is replaced. */
  readonly reloadId?: string;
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

// The commit of the checkout, for what is built from it.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../..");

/** With `-dirty` where tracked files differ from it. `unknown`: this is no checkout, or git is missing. */
export function currentCommit(): string {
  const inRoot = (...words: readonly string[]): string | undefined => {
    const { status, stdout } = spawnSync("git", ["-C", ROOT, ...words], { encoding: "utf8" });
    return status === 0 ? stdout.trim() : undefined;
  };
  // An installed package may lie in a checkout of something else.
  if (inRoot("rev-parse", "--show-prefix") !== "") return "unknown";
  const commit = inRoot("rev-parse", "--short=12", "HEAD");
  if (commit === undefined) return "unknown";
  return inRoot("status", "--porcelain", "--untracked-files=no") === "" ? commit : `${commit}-dirty`;
}

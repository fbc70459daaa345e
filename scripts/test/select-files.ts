// Selects the test files for a filter of `npm test`: a part of their paths, or a path in src/.
import { existsSync, readFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { suiteOf } from "./suites.ts";

/** @param all paths of test files, from the root of the checkout */
export function selectFiles(all: readonly string[], filter: string): string[] {
  const path = relative(".", filter);
  if (path.startsWith("src/") && existsSync(path)) return testsOfSource(all, path.slice("src/".length));
  return all.filter((file) => file.includes(filter));
}

/** Those in the nearest folder that mirrors it, and those that import it. Slow peripheral tests are left out. */
function testsOfSource(all: readonly string[], source: string): string[] {
  const below = (folder: string): string[] =>
    all.filter((file) => file.startsWith(`test/unit/${folder}/`) || file === `test/unit/${folder}.test.ts`);
  let folder = source.replace(/\.tsx?$/, "");
  if (folder !== source) folder = dirname(folder);
  while (folder.includes("/") && below(folder).length === 0) folder = dirname(folder);
  const importing = all.filter((file) => readFileSync(file, "utf8").includes(`"#${source}"`));
  return [...new Set([...below(folder), ...importing])].filter((file) => suiteOf(file) !== "nightly");
}

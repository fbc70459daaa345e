// Runs the previous release's own CLI, API and chart tests against this commit. Only files that have changed
// since are run, because the other suites cover the rest.
import { execFileSync, spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { RELEASED } from "../../release/previous-release.ts";
import { readResults } from "../results.ts";
import type { Difference } from "./verdict.ts";

/** These test what users' programs see. The web UI's markup is no interface. */
const FOLDERS = [
  ...["test/integration", "test/compatibility", "test/security", "test/packaging/deploy"],
  ...["test/unit/apps/cli", "test/unit/apps/policy-test", ":!test/integration/apps/ui"],
  "test/support/old-vault.ts",
];

function git(...words: string[]): Buffer {
  return execFileSync("git", words, { cwd: join(import.meta.dirname, "../../.."), maxBuffer: 2 ** 30 });
}

/** @param tree a copy of this commit, whose tests are overwritten */
export function testDifferences(tree: string, isSelected: (file: string) => boolean): Difference[] {
  const changed = git(
    "diff",
    "--name-only",
    "--no-renames",
    "--diff-filter=MD",
    RELEASED,
    "HEAD",
    "--",
    ...FOLDERS,
  );
  const files = String(changed).split("\n").filter(Boolean);
  const tests = files.filter((file) => file.endsWith(".test.ts") && isSelected(file));
  console.log(`tests: ${tests.length} changed files`);
  if (tests.length === 0) return [];
  execFileSync("tar", ["-x", "-C", tree], { input: git("archive", RELEASED, "--", ...files) });
  const env = { ...process.env, COFFER_TEST_RESULTS: join(tree, "results") };
  // In a shared process, a file that cannot load would hide the results of the others.
  spawnSync("npm", ["test", "--", "--unshared", ...tests], { cwd: tree, env, stdio: "inherit" });
  const { passed, failed, errors, skipped } = readResults(env.COFFER_TEST_RESULTS);
  if (failed.length > errors.length || passed + failed.length + skipped.length === 0)
    throw new Error("the test runner stopped early");
  return [
    ...errors.map(({ file, name, message }) => ({
      source: file,
      subject: stable(name),
      error: stable(message),
    })),
    ...skipped.map(({ file, reason }) => ({ source: file, subject: "a skipped test", error: reason })),
  ];
}

/** Replaces what differs in each run. */
function stable(text: string): string {
  return stripVTControlCharacters(text)
    .replaceAll(new RegExp(`${RegExp.escape(tmpdir())}/[\\w.-]+`, "g"), "TMP")
    .replaceAll(/(?<=127\.0\.0\.1:|localhost:)\d+/g, "PORT")
    .replaceAll(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, "UUID")
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME")
    .trim();
}

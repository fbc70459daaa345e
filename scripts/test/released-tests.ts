// `npm test -- --released`: runs the previous release's own CLI, API and chart tests against this commit. Only
// files that have changed since are run, because the other suites cover the rest.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { RELEASED } from "../../bench/beside/beside-gates.ts";
import { CORRECTED, INAPPLICABLE } from "./corrected-results.ts";
import { readResults } from "./results.ts";

const ROOT = join(import.meta.dirname, "../..");
/** These test what users' programs see. The web UI's markup is no interface. */
const FOLDERS = [
  ...["test/integration", "test/compatibility", "test/security", "test/packaging/deploy"],
  ...[
    "test/unit/apps/cli",
    "test/unit/apps/policy-test",
    ":!test/integration/apps/ui",
    "test/support/old-vault.ts",
  ],
];

const git = (...words: string[]): Buffer =>
  execFileSync("git", ["-C", ROOT, ...words], { maxBuffer: 2 ** 30 });

using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
const tree = join(folder.path, "coffer");
mkdirSync(tree);
execFileSync("tar", ["-x", "-C", tree], { input: git("archive", "HEAD") });
// The release's tests expect their data beside the checkout.
for (const name of ["node_modules", "native", "dist", "../shared"])
  if (existsSync(join(ROOT, name))) symlinkSync(join(ROOT, name), join(tree, name));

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
for (const file of files) {
  mkdirSync(dirname(join(tree, file)), { recursive: true });
  writeFileSync(join(tree, file), git("show", `${RELEASED}:${file}`));
}

const filters = process.argv.slice(2);
const tests = files.filter(
  (file) =>
    file.endsWith(".test.ts") && (filters.length === 0 || filters.some((word) => file.includes(word))),
);
if (tests.length === 0) console.log(`no such test of ${RELEASED} has changed`);
else {
  const file = join(folder.path, "results");
  const env = { ...process.env, COFFER_TEST_RESULTS: file };
  spawnSync("npm", ["test", "--", ...tests], { cwd: tree, env, stdio: "inherit" });
  const { passed, failed, skipped } = readResults(file);
  const reasonFor = (test: string): string | undefined =>
    CORRECTED.find(([title]) => test.includes(title))?.[1];
  for (const test of failed) console.log(`${test}\n  ${reasonFor(test) ?? "BREAK: restore this behavior"}`);
  const breaks = failed.filter((test) => reasonFor(test) === undefined).length;
  console.log(`${RELEASED}: ${failed.length - breaks} corrected results, ${breaks} breaks`);
  const isComplete = passed > 0 && skipped.every(({ reason }) => INAPPLICABLE.includes(reason));
  if (breaks > 0 || !isComplete) process.exitCode = 1;
}

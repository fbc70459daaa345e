// `npm test`: what everybody runs before a commit, in a few minutes on two cores (suites.ts).
// `npm test -- filter ...`: every test file whose path contains a filter. `--others`, `--nightly`: those suites.
// Slow suites are commands of their own; what runs here is their short form.
import { spawn, spawnSync } from "node:child_process";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { SHARED_BROWSER, startSharedBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { SHARED_SERVER, startPageServer } from "#test/browser/server-with-page.ts";
import { shareProcesses } from "./shared-processes.ts";
import { slowestFiles } from "./slowest-files.ts";
import { type Part, partOf, type Suite, suiteOf } from "./suites.ts";

const FAILED = "failed.txt";

const SUITES: readonly Suite[] = ["others", "nightly"];
const words = process.argv.slice(2);
const filters = words.filter((word) => !word.startsWith("--"));
const suite = SUITES.find((name) => words.includes(`--${name}`)) ?? "everyday";
const flags = words.filter((word) => word.startsWith("--") && word !== `--${suite}`);
const all = globSync("test/**/*.test.ts").sort();
const files = all.filter(isAskedFor);

if (files.length === 0) {
  console.error(`no test file matches ${filters.join(" ")}`);
  process.exit(1);
}
if (filters.length === 0)
  console.log(`${files.length} of ${all.length} test files; CONTRIBUTING.md lists the other suites\n`);

/** Servers that tests start ask no cloud's machine who they are, unless a test names a fake one. */
const NO_CLOUD = {
  AWS_EC2_METADATA_SERVICE_ENDPOINT: "off",
  AZURE_POD_IDENTITY_AUTHORITY_HOST: "off",
  GCE_METADATA_HOST: "off",
};

/** For each run a folder with what failed and the modules of shared processes. */
const runs = mkdtempSync(join(tmpdir(), "coffer-tests-"));
const times = join(runs, "times");
writeFileSync(times, "");

const needsPage = !withoutBrowser && files.some((file) => file.startsWith("test/integration/apps/ui/"));
const browser = needsPage ? await startSharedBrowser() : undefined;
const pageServer = needsPage ? await startPageServer() : undefined;

const cores = availableParallelism();
const parts = Object.groupBy(files, partOf);
const codes = [
  // Some wait for real databases and clocks.
  await run("units", cores + 1),
  // They wait for each other's processes, and some for minutes until servers look again: more of them keep all cores at work.
  await run("nodes", cores + 2),
  await run("alone", 1),
];
await browser?.close();
await pageServer?.[Symbol.asyncDispose]();
process.exitCode = codes.find((code) => code !== 0) ?? 0;
process.stdout.write(slowestFiles(readFileSync(times, "utf8")));
// Those of an earlier run have long left the screen.
const failed = globSync(`*/${FAILED}`, { cwd: runs });
if (failed.length > 1) for (const file of failed) process.stdout.write(readFileSync(join(runs, file)));
rmSync(runs, { recursive: true });

function isAskedFor(file: string): boolean {
  if (filters.length > 0) return filters.some((word) => file.includes(word));
  return suiteOf(file) === suite;
}

/** Each process loads much of Coffer: found by name and compiled once, that takes a quarter less. */
function run(part: Part, atOnce: number): Promise<number> {
  const some = parts[part];
  if (some === undefined) return Promise.resolve(0);
  // After a change the first start puts the program together. All the first tests would do that at once, until their servers are late.
  if (part !== "units") spawnSync("bin/coffer", ["version"]);
  const folder = join(runs, part);
  mkdirSync(folder);
  const toRun = part === "alone" ? some : shareProcesses(some, folder);
  const reporters = Object.entries({
    spec: "stdout",
    "./scripts/test/failed-tests.ts": join(folder, FAILED),
    // Some nightly files run for longer than the deadline.
    ...(some.every((file) => suiteOf(file) !== "nightly") && { "./scripts/test/file-deadline.ts": "stderr" }),
  }).flatMap(([reporter, to]) => [`--test-reporter=${reporter}`, `--test-reporter-destination=${to}`]);
  const runner = spawn(
    process.execPath,
    [
      ...["--import=./test/support/resolve-modules.ts", "--import=./scripts/test/processor-time.ts"],
      ...["--disable-proto=delete", "--no-warnings"],
      ...["--test", "--test-timeout=180000", `--test-concurrency=${atOnce}`],
      ...[...reporters, ...flags, ...toRun],
    ],
    {
      stdio: "inherit",
      env: {
        NODE_COMPILE_CACHE: resolve(".cache/compile"),
        ...process.env,
        ...NO_CLOUD,
        ...(browser && { [SHARED_BROWSER]: browser.wsEndpoint() }),
        ...(pageServer && { [SHARED_SERVER]: pageServer.address }),
        COFFER_TEST_TIMES: times,
      },
    },
  );
  return new Promise((ended) => runner.on("exit", (code) => ended(code ?? 1)));
}

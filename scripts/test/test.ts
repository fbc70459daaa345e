// `npm test`: the everyday suite, or the suites that flags such as `--cluster` name (suites.ts).
// `npm test -- filter ...`: the test files of each filter (select-files.ts). Other flags go to Node's runner.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, globSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { whyUnsafe } from "#apps/server/main/unsafe-installation.ts";
import { DEADLINE_SECONDS } from "./file-deadline.ts";
import { appendResults, REPORTER, readResults, summarize } from "./results.ts";
import { selectFiles } from "./select-files.ts";
import { shareProcesses } from "./shared-processes.ts";
import { type Part, partOf, SUITES, suiteOf } from "./suites.ts";

/** Test servers query no cloud metadata service, unless a test names a fake one. */
const NO_CLOUD = {
  AWS_EC2_METADATA_SERVICE_ENDPOINT: "off",
  AZURE_POD_IDENTITY_AUTHORITY_HOST: "off",
  GCE_METADATA_HOST: "off",
};
/** More processes than cores, because tests wait for databases, elections and timers. */
const CONCURRENCY: Readonly<Record<Part, number>> = {
  units: availableParallelism() + 1,
  nodes: availableParallelism() + 2,
  alone: 1,
};
const OWN_FLAGS = [...SUITES, "verbose", "list"].map((name) => `--${name}`);

const words = process.argv
  .slice(2)
  .flatMap((word) => (word === "--others" ? ["--cluster", "--features"] : word));
const filters = words.filter((word) => !word.startsWith("--"));
const flags = words.filter((word) => word.startsWith("--") && !OWN_FLAGS.includes(word));
const suites = SUITES.filter((name) => words.includes(`--${name}`));
if (suites.length === 0) suites.push("everyday");
const all = globSync("test/**/*.test.ts").sort();
const selected = new Set(filters.flatMap((filter) => selectFiles(all, filter)));
const files = all.filter((file) =>
  filters.length > 0 ? selected.has(file) : suites.includes(suiteOf(file)),
);

if (files.length === 0) {
  console.error(`no test file matches ${filters.join(" ")}`);
  process.exitCode = 1;
} else if (words.includes("--list")) console.log(files.join("\n"));
else await runAll();

async function runAll(): Promise<void> {
  if (filters.length === 0)
    console.log(`${files.length} of ${all.length} test files; CONTRIBUTING.md lists the other suites`);
  await using cleanup = new AsyncDisposableStack();
  const folder = cleanup.use(mkdtempDisposableSync(join(tmpdir(), "coffer-tests-"))).path;
  const env = {
    NODE_COMPILE_CACHE: resolve(".cache/compile"),
    ...process.env,
    ...NO_CLOUD,
    // The tests also run without the patched LevelDB binding.
    ...(whyUnsafe() && { COFFER_TRIAL: "1" }),
    ...(await startWebUi(cleanup)),
    COFFER_TEST_TIMES: join(folder, "times"),
    COFFER_TEST_RESULTS: join(folder, "results"),
  };
  writeFileSync(env.COFFER_TEST_TIMES, "");
  for (const part of ["units", "nodes", "alone"] as const)
    if (!(await runPart(part, folder, env))) process.exitCode = 1;

  mkdirSync(".cache/test-times", { recursive: true });
  const name = filters.length > 0 ? "filtered" : suites.join("-");
  copyFileSync(env.COFFER_TEST_TIMES, `.cache/test-times/${name}.tsv`);
  const results = readResults(env.COFFER_TEST_RESULTS);
  if (process.exitCode && results.failed.length === 0) results.failed.push("the test runner stopped early");
  if (process.env.COFFER_TEST_RESULTS) appendResults(process.env.COFFER_TEST_RESULTS, results);
  console.log(`\n${summarize(results)}`);
}

/** @returns the variables by which web UI tests find their shared browser and server */
async function startWebUi(cleanup: AsyncDisposableStack): Promise<NodeJS.ProcessEnv> {
  if (!files.some((file) => file.startsWith("test/integration/apps/ui/"))) return {};
  // Playwright takes longer to load than most test files take to run.
  const { SHARED_BROWSER, startSharedBrowser, withoutBrowser } = await import("#test/browser/browser.ts");
  if (withoutBrowser) return {};
  const { SHARED_SERVER, startPageServer } = await import("#test/browser/server-with-page.ts");
  const server = cleanup.use(await startPageServer());
  const browser = cleanup.adopt(await startSharedBrowser(), (started) => started.close());
  return { [SHARED_BROWSER]: browser.wsEndpoint(), [SHARED_SERVER]: server.address };
}

/** @returns whether all its files passed */
async function runPart(part: Part, folder: string, env: NodeJS.ProcessEnv): Promise<boolean> {
  const some = files.filter((file) => partOf(file) === part);
  if (some.length === 0) return true;
  console.log(`${part}: ${some.length} file(s)`);
  // The first start after a change rebuilds the bundle, which the first tests would otherwise all do at once.
  if (part !== "units") spawnSync("bin/coffer", ["version"]);
  const reporters = Object.entries({
    ...(words.includes("--verbose")
      ? { spec: "stdout", [REPORTER]: join(folder, "unused") }
      : { [REPORTER]: "stdout" }),
    // Some nightly files run for longer than the deadline.
    ...(some.every((file) => suiteOf(file) !== "nightly") && { "./scripts/test/file-deadline.ts": "stderr" }),
  }).flatMap(([reporter, to]) => [`--test-reporter=${reporter}`, `--test-reporter-destination=${to}`]);
  const isEveryday = some.every((file) => suiteOf(file) === "everyday");
  // Slow files gain little from sharing a process, and must spread over the cores.
  const filesPerProcess = isEveryday ? 50 : 6;
  // Everyday processes wait on timers for over half of their time.
  const concurrency = CONCURRENCY[part] + (isEveryday && part === "units" ? 3 : 0);
  const runner = spawn(
    process.execPath,
    [
      ...["--import=./test/support/resolve-modules.ts", "--import=./scripts/test/cpu-time.ts"],
      ...["--disable-proto=delete", "--no-warnings"],
      ...["--test", `--test-timeout=${(DEADLINE_SECONDS / 2) * 1000}`, `--test-concurrency=${concurrency}`],
      ...[...reporters, ...flags],
      ...(part === "alone" ? some : shareProcesses(some, folder, filesPerProcess)),
    ],
    { stdio: "inherit", env },
  );
  const [code] = await once(runner, "exit");
  return code === 0;
}

// `npm test -- --mutants [--seed 1] [--count 300] [--minimum 0] [--seconds 20] [--workers 2] [filter ...]`:
// measures how many generated bugs the in-process tests detect, in the core's source files whose path contains a
// filter. Each folder gets at least --minimum mutants. Each mutant gets the test files that it affects, nearest
// first, for --seconds of CPU time. An interrupted run resumes.
import { spawnSync } from "node:child_process";
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { CORE_FOLDERS } from "#test/mutants/generated/core-folders.ts";
import { instrument, type Mutant, mutantsOf } from "#test/mutants/generated/mutant.ts";
import { sampleOf, scoreTable, type Verdict } from "#test/mutants/generated/score.ts";
import { REACHED } from "#test/mutants/generated/switch.ts";
import { inParallel } from "#test/mutants/in-parallel.ts";
import { KeptResults } from "#test/mutants/kept-results.ts";
import { runProgram } from "#test/mutants/run-program.ts";
import { SourceCopy } from "#test/mutants/source-copy.ts";
import { REPORTER, readResults } from "./results.ts";
import { shareProcesses } from "./shared-processes.ts";

interface Baseline {
  /** CPU time by test file. */
  readonly seconds: Record<string, number>;
  /** By mutant number: the test files in which it changes a value. */
  readonly affected: string[][];
  /** The numbers of the mutants whose code runs. */
  readonly reached: number[];
}

const filters: string[] = [];
const options = readOptions({ seed: 1, count: 300, minimum: 0, seconds: 20, workers: 2 }, filters);
const population = globSync(Object.keys(CORE_FOLDERS).map((folder) => `${folder}**/*.ts`))
  .filter((file) => filters.length === 0 || filters.some((word) => file.includes(word)))
  .flatMap((file) => mutantsOf(file, readFileSync(file, "utf8")));
const sample = sampleOf(population, options);
if (sample.length === 0)
  throw new Error(`no mutant matches; the folders are ${Object.keys(CORE_FOLDERS).join(" ")}`);
const folders = Object.keys(CORE_FOLDERS).filter((folder) =>
  sample.some(({ file }) => file.startsWith(folder)),
);
console.log(`${sample.length} of ${population.length} mutants, seed ${options.seed}`);

const kept = new KeptResults(process.cwd(), ".cache/generated-mutants.jsonl", ["{src,test,scripts}/**/*.ts"]);
const copy = new SourceCopy(process.cwd());
process.once("exit", () => copy.remove());
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(130));
process.chdir(copy.root);
for (const source of new Set(sample.map(({ node }) => node.getSourceFile())))
  writeFileSync(
    source.fileName,
    `import { $mutant } from "#test/mutants/generated/switch.ts";${instrument(source, sample)}`,
  );

const baseline = await kept.once(sample.map(({ id }) => id).join(), async () => runBaseline());
const verdicts = await inParallel({
  tasks: sample,
  width: options.workers,
  open: () => ({
    run: (mutant) => kept.once(`${options.seconds} ${mutant.id}`, () => judge(mutant)),
    close() {},
  }),
  onDone: ({ id, outcome, by }) => console.log(`${outcome}: ${id}${by ? `\n  ${by}` : ""}`),
});
const evenDraw = new Set(sample.slice(0, options.count).map(({ id }) => id));
const overall = verdicts.filter(({ id }) => evenDraw.has(id));
console.log(scoreTable(population, verdicts, overall));

function runBaseline(): Baseline {
  const [hits, results] = [join(copy.root, "hits"), join(copy.root, "results")];
  writeFileSync(hits, "");
  const words = [
    ...folders.flatMap((folder) => CORE_FOLDERS[folder] ?? []),
    `--test-concurrency=${options.workers}`,
  ];
  spawnSync(process.execPath, ["--no-warnings", "scripts/test/test.ts", ...words], {
    stdio: "inherit",
    env: { ...process.env, COFFER_MUTANT_HITS: hits, COFFER_TEST_RESULTS: results },
  });
  // A file that fails without a mutant would appear to kill them all.
  const { failed } = readResults(results);
  if (failed.some((title) => !title.includes("(test/")))
    throw new Error("the tests do not run without mutants");
  const seconds: Baseline["seconds"] = {};
  for (const [cpu, , file = ""] of rowsOf(".cache/test-times/filtered.tsv"))
    if (file.startsWith("test/") && !failed.join().includes(file)) seconds[file] = Number(cpu);
  const affected = sample.map(() => new Set<string>());
  const reached = new Set<number>();
  for (const [number, path = ""] of rowsOf(hits)) {
    reached.add(Number(number));
    if (path === REACHED) continue;
    const file = relative(".", path);
    // Code that runs while a shared process loads can affect any file.
    for (const one of file.startsWith("test/") ? [file] : Object.keys(seconds))
      if (one in seconds) affected[Number(number)]?.add(one);
  }
  return { seconds, affected: affected.map((files) => [...files]), reached: [...reached] };
}

function rowsOf(file: string): string[][] {
  return readFileSync(file, "utf8")
    .split("\n")
    .filter(Boolean)
    .map((line) => line.split("\t"));
}

async function judge(mutant: Mutant): Promise<Verdict> {
  const { id } = mutant;
  if (!baseline.reached.includes(sample.indexOf(mutant))) return { id, outcome: "not reached" };
  const files = testsFor(mutant);
  if (files.length === 0) return { id, outcome: "survived" };
  using folder = mkdtempDisposableSync(join(copy.root, "run-"));
  // The first files kill most mutants, so the others are not loaded with them.
  for (const batch of [files.slice(0, 4), files.slice(4)]) {
    const limit = Math.ceil(15 + 3 * batch.reduce((sum, file) => sum + secondsOf(file), 0));
    for (const entry of shareProcesses(batch, folder.path)) {
      const args = ["--disable-proto=delete", `--test-reporter=${REPORTER}`, entry];
      const env = { COFFER_MUTANT: String(sample.indexOf(mutant)), COFFER_TEST_RESULTS: "" };
      const { status, output } = await runProgram(copy.root, args, limit, env);
      if (status !== 0) return { id, outcome: "killed", by: /^✖ (.*)/m.exec(output)?.[1] ?? "crash or hang" };
    }
  }
  return { id, outcome: "survived" };
}

function testsFor(mutant: Mutant): string[] {
  const mirror = dirname(mutant.file).replace("src/", "test/unit/");
  const rank = (file: string): number =>
    file.endsWith(`/${basename(mutant.file, ".ts")}.test.ts`)
      ? 0
      : (secondsOf(file) + 0.5) * 2 ** relative(mirror, file).split("/").length;
  let spent = 0;
  return (baseline.affected[sample.indexOf(mutant)] ?? [])
    .toSorted((a, b) => rank(a) - rank(b))
    .filter((file) => {
      const fits = spent < options.seconds;
      spent += secondsOf(file);
      return fits;
    });
}

function secondsOf(file: string): number {
  return baseline.seconds[file] ?? 0;
}

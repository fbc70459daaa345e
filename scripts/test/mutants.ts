// `npm test -- --mutants [--seed 1] [--count 300] [--minimum 0] [--seconds 15] [--simulations 0] [--workers 2] [filter ...]`:
// measures how many generated bugs the in-process tests detect, in the core's source files whose path contains a
// filter. Each folder gets at least --minimum mutants. Each mutant gets the test files that it affects, nearest
// first, for --seconds of CPU time. A survivor then gets up to --simulations short runs of the simulators. An
// interrupted run resumes. A run without a filter fails if a score is clearly below the published one.
import { spawnSync } from "node:child_process";
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { CORE_FOLDERS, SLOW_TESTS } from "#test/mutants/generated/core-folders.ts";
import { detection } from "#test/mutants/generated/detection.ts";
import { clearDrops, PUBLISHED_SCORES, scoresIn } from "#test/mutants/generated/floor.ts";
import { instrument, type Mutant, mutantsOf } from "#test/mutants/generated/mutant.ts";
import { ReusedProcess } from "#test/mutants/generated/reused-process.ts";
import { sampleOf, scoresOf, scoreTable, type Verdict } from "#test/mutants/generated/score.ts";
import { SIMULATIONS, simulatedDetection, surveySimulation } from "#test/mutants/generated/simulations.ts";
import { REACHED } from "#test/mutants/generated/switch.ts";
import { inParallel } from "#test/mutants/in-parallel.ts";
import { KeptResults } from "#test/mutants/kept-results.ts";
import { SourceCopy } from "#test/mutants/source-copy.ts";
import { readResults } from "./results.ts";
import { suiteOf } from "./suites.ts";

interface Baseline {
  /** CPU time by test file. */
  readonly seconds: Record<string, number>;
  /** By mutant number: the test files in which it changes a value. */
  readonly affected: string[][];
  /** The numbers of the mutants whose code runs. */
  readonly reached: number[];
}

const filters: string[] = [];
const options = readOptions(
  { seed: 1, count: 300, minimum: 0, seconds: 15, simulations: 0, workers: 2 },
  filters,
);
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
const simulations = await inParallel({
  tasks: options.simulations > 0 ? SIMULATIONS : [],
  width: options.workers,
  open: () => ({
    run: (args) =>
      kept.once(`${args} ${sample.map(({ id }) => id)}`, () => surveySimulation(copy.root, args)),
    close() {},
  }),
  onDone() {},
});
const verdicts = await inParallel({
  // Neighbors use the same code, which V8 has then optimized.
  tasks: sample.toSorted((a, b) => a.id.localeCompare(b.id)),
  width: options.workers,
  open() {
    const worker = new ReusedProcess(copy.root);
    return {
      async run(mutant) {
        const verdict = await kept.once(`${options.seconds} ${mutant.id}`, () => judge(mutant, worker));
        if (verdict.outcome === "killed" || options.simulations === 0) return verdict;
        return kept.once(`${options.simulations} simulations ${mutant.id}`, () => simulate(mutant, verdict));
      },
      close: () => worker.close(),
    };
  },
  onDone: ({ id, outcome, by }) => console.log(`${outcome}: ${id}${by ? `\n  ${by}` : ""}`),
});
const evenDraw = new Set(sample.slice(0, options.count).map(({ id }) => id));
const overall = verdicts.filter(({ id }) => evenDraw.has(id));
const scores = scoresOf(population, verdicts, overall);
console.log(scoreTable(scores));
// A filter selects other mutants and fewer tests, so its scores are not comparable.
const drops = filters.length > 0 ? [] : clearDrops(scoresIn(readFileSync(PUBLISHED_SCORES, "utf8")), scores);
for (const drop of drops) console.error(drop);
if (drops.length > 0) process.exitCode = 1;

function runBaseline(): Baseline {
  const hits = join(copy.root, "hits");
  writeFileSync(hits, "");
  const words = folders.flatMap((folder) => CORE_FOLDERS[folder] ?? []);
  const tests = globSync("test/**/*.test.ts").filter(
    (file) => words.some((word) => file.includes(word)) && !SLOW_TESTS.some((word) => file.includes(word)),
  );
  // The runner puts many more files into a process if all of them are everyday tests.
  const groups = Map.groupBy(tests, (file) => suiteOf(file) === "everyday").values();
  const seconds = Object.fromEntries(groups.flatMap((files) => timesOf(files, hits)));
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

/** Runs test files without a mutant. @returns the CPU time of each one that passes */
function timesOf(files: readonly string[], hits: string): [string, number][] {
  using folder = mkdtempDisposableSync(join(copy.root, "baseline-"));
  const results = join(folder.path, "results");
  const args = ["--no-warnings", "scripts/test/test.ts", `--test-concurrency=${options.workers}`, ...files];
  spawnSync(process.execPath, args, {
    stdio: "inherit",
    env: { ...process.env, COFFER_MUTANT_HITS: hits, COFFER_TEST_RESULTS: results },
  });
  // A file that fails without a mutant would appear to kill them all.
  const { failed } = readResults(results);
  if (failed.some((title) => !title.includes("(test/")))
    throw new Error("the tests do not run without mutants");
  return rowsOf(".cache/test-times/filtered.tsv").flatMap(([cpu, , file = ""]): [string, number][] =>
    file.startsWith("test/") && !failed.join().includes(file) ? [[file, Number(cpu)]] : [],
  );
}

function rowsOf(file: string): string[][] {
  return readFileSync(file, "utf8")
    .split("\n")
    .filter(Boolean)
    .map((line) => line.split("\t"));
}

async function judge(mutant: Mutant, worker: ReusedProcess): Promise<Verdict> {
  const { id } = mutant;
  const number = sample.indexOf(mutant);
  if (!baseline.reached.includes(number)) return { id, outcome: "not reached" };
  for (const file of testsFor(mutant)) {
    const test = await detection((job) => worker.run(job, 4 + 3 * secondsOf(file)), { file, mutant: number });
    if (test !== undefined) return { id, outcome: "killed", by: `${test} (${file})` };
  }
  return { id, outcome: "survived" };
}

async function simulate(mutant: Mutant, verdict: Verdict): Promise<Verdict> {
  const number = sample.indexOf(mutant);
  const runs = simulations.filter(({ affected }) => affected.includes(number)).slice(0, options.simulations);
  const by = await simulatedDetection(copy.root, runs, number);
  if (by !== undefined) return { ...verdict, outcome: "killed", by };
  return simulations.some(({ reached }) => reached.includes(number))
    ? { ...verdict, outcome: "survived" }
    : verdict;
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

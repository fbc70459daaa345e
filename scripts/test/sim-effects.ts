// `npm run sim -- effects [--seeds N] [--from S] [--workers N] [--until-violation]`: leases and passwords on a modelled server, with
// crashes, lost leads and late statements at every step (docs/decisions/effects.md). `--seed S`: one run again, with its events.
// `--planted [--name PART]`: leaves out the rules one at a time, and says which seed notices.
// `--passwords`: only rotations, with leased passwords and password histories.
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { readOptions } from "#test/command/read-options.ts";
import { drawPlan } from "#test/effects/simulation/plan.ts";
import { type Run, simulate } from "#test/effects/simulation/simulate.ts";

/** Processes that were killed in a run leave promises behind, which only end with their thread. */
const RUNS_OF_WORKER = 100;
/** Of CPU time. */
const MAX_SECONDS = 1800;

if (isMainThread) await main();
else {
  parentPort?.on("message", async (seed: number) => {
    const { broken } = await simulate(drawPlan(seed, workerData));
    parentPort?.postMessage({ seed, broken, events: [] } satisfies Run);
  });
}

/** @returns whether all were found */
async function plantAll(part: string, seeds: number): Promise<boolean> {
  // The copies have no need of these.
  const { EFFECT_BUGS } = await import("#test/effects/simulation/planted-bugs.ts");
  const { runProgram } = await import("#test/mutants/run-program.ts");
  const { SourceCopy } = await import("#test/mutants/source-copy.ts");
  const copy = new SourceCopy(process.cwd());
  const bugs = EFFECT_BUGS.filter(({ name }) => name.includes(part));
  let found = 0;
  try {
    for (const { name, patches } of bugs) {
      const undo = copy.apply(patches);
      const args = [
        "scripts/test/sim-effects.ts",
        "--seeds",
        String(seeds),
        "--until-violation",
        "--workers",
        "1",
      ];
      const { output } = await runProgram(copy.root, args, MAX_SECONDS);
      undo();
      const [, seed, invariant] = /^✗ seed (\d+): (.*)$/m.exec(output) ?? [];
      const isFound = invariant !== undefined && invariant !== "the simulation itself";
      if (isFound) found++;
      // A run that does next to nothing for half a minute is ended, as on a machine that is much too busy.
      const missed = output.includes(" seeds in ") ? "not found" : "its run was cut short";
      console.log(
        isFound ? `✓ ${name}: seed ${seed}, ${invariant}` : `✗ ${name}: ${missed}\n${output.slice(-500)}`,
      );
    }
  } finally {
    copy.remove();
  }
  console.log(`${found} of ${bugs.length} planted bugs found in ${seeds} seeds each`);
  return found === bugs.length;
}

async function main(): Promise<void> {
  const options = readOptions({
    seeds: 10_000,
    from: 1,
    seed: undefined,
    workers: 2,
    "until-violation": false,
    planted: false,
    passwords: false,
    name: "",
  });
  if (options.planted) {
    process.exitCode = (await plantAll(options.name, options.seeds)) ? 0 : 1;
    return;
  }
  if (options.seed !== undefined) {
    const { broken, events } = await simulate(drawPlan(options.seed, options.passwords));
    for (const event of events) console.log(event);
    console.log(broken ? `✗ seed ${options.seed}: ${broken.invariant}\n${broken.message}` : "✓ all holds");
    process.exitCode = broken ? 1 : 0;
    return;
  }
  const startedMs = performance.now();
  const last = options.from + options.seeds;
  let next = options.from;
  let failures = 0;
  const isOver = (): boolean => next >= last || (options["until-violation"] && failures > 0);
  const runOne = async (): Promise<void> => {
    const worker = new Worker(new URL(import.meta.url), { workerData: options.passwords });
    for (let runs = 0; runs < RUNS_OF_WORKER && !isOver(); runs++) {
      const seed = next++;
      worker.postMessage(seed);
      const { promise, resolve, reject } = Promise.withResolvers<Run>();
      worker.once("message", resolve).once("error", reject);
      const { broken } = await promise;
      worker.removeAllListeners("error");
      if (!broken) continue;
      failures++;
      console.log(
        `✗ seed ${seed}: ${broken.invariant}\n${broken.message.split("\n").slice(0, 4).join("\n")}`,
      );
    }
    await worker.terminate();
    if (!isOver()) await runOne();
  };
  await Promise.all(Array.from({ length: options.workers }, runOne));
  const seconds = (performance.now() - startedMs) / 1000;
  console.log(`${next - options.from} seeds in ${seconds.toFixed(0)} s: ${failures} broke an invariant`);
  process.exitCode = failures === 0 ? 0 : 1;
}

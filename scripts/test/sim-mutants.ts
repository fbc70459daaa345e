// `npm run sim -- mutants [--name PART] [--seeds 1000] [--workers 2]`: inserts known bugs into copies of the
// source, and fails unless the simulator finds each. An interrupted run resumes.
import { readOptions } from "#test/command/read-options.ts";
import { type Hunt, hunt } from "#test/mutants/hunt.ts";
import { inParallel } from "#test/mutants/in-parallel.ts";
import { KeptResults } from "#test/mutants/kept-results.ts";
import { PLANTED_BUGS } from "#test/mutants/planted-bugs.ts";
import { SourceCopy } from "#test/mutants/source-copy.ts";

const options = readOptions({
  name: "",
  seeds: 1000,
  workers: 2,
});
const kept = new KeptResults(process.cwd(), ".cache/mutants.jsonl", [
  "src/{raft,storage,cluster/repair}/**/*.ts",
  "test/support/{log-thread,mutants,simulated-disk,simulation}/**/*.ts",
  "scripts/test/sim.ts",
]);
const width = options.workers;
process.exitCode = (await plantAll()) ? 0 : 1;

async function plantAll(): Promise<boolean> {
  const hunts = await inParallel({
    tasks: PLANTED_BUGS.filter(({ name }) => name.includes(options.name)),
    width,
    open: () => {
      const copy = new SourceCopy(process.cwd());
      return {
        run: (bug) =>
          kept.once(`${options.seeds} ${JSON.stringify(bug)}`, () => hunt(copy, bug, options.seeds)),
        close: () => copy.remove(),
      };
    },
    onDone: sayHunt,
  });
  const missed = hunts.filter(({ found }) => found === undefined);
  console.log(
    `${hunts.length - missed.length} of ${hunts.length} planted bugs found in ${options.seeds} seeds each`,
  );
  return missed.length === 0;
}

function sayHunt({ bug, found, seconds, output }: Hunt): void {
  const verdict = found === undefined ? "NOT FOUND" : `seed ${found.seeds}: ${found.invariant}`;
  console.log(`${found === undefined ? "✗" : "✓"} ${bug.name}: ${verdict} (${seconds.toFixed(0)} s)`);
  if (found === undefined) console.log(output);
}

// `npm run sim -- mutants [--name PART] [--seeds 1000] [--workers 2]`: puts known bugs into copies of the sources and sees whether the
// simulator finds them. Without --name the table of docs/internals/raft-testing.md is written again. A run that was ended goes on where it was.
import { readOptions } from "#test/command/read-options.ts";
import { type Hunt, hunt } from "#test/mutants/hunt.ts";
import { inParallel } from "#test/mutants/in-parallel.ts";
import { KeptResults } from "#test/mutants/kept-results.ts";
import { PLANTED_BUGS } from "#test/mutants/planted-bugs.ts";
import { plantedTable, writeTable } from "#test/mutants/report.ts";
import { SourceCopy } from "#test/mutants/source-copy.ts";

const PAGE = "docs/internals/raft-testing.md";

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
const isWhole = options.name === "";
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
  if (isWhole) writeTable(PAGE, "planted bugs", plantedTable(hunts));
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

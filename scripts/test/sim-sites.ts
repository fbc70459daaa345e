// `npm run sim -- sites [--seeds N] [--from S] [--until-violation]`: clusters at two sites that are lost, take over and come back (docs/internals/raft-testing.md).
// `--seed S`: one run again, with its events when it fails.

import { SeededRandom } from "#lib/base/seeded-random.ts";
import { readOptions } from "#test/command/read-options.ts";
import { simulateSites } from "#test/simulation/sites/simulate-sites.ts";
import { Violation } from "#test/simulation/world/violation.ts";

const options = readOptions({ seeds: 300, from: 1, seed: undefined, "until-violation": false });
const from = options.seed ?? options.from;
const count = options.seed === undefined ? options.seeds : 1;
const totals = { failovers: 0, rivalries: 0, received: 0, lost: 0, kept: 0, renewed: 0 };
let failures = 0;
let incidents = 0;
for (let seed = from; seed < from + count; seed++) {
  try {
    const result = await simulateSites(seed, new SeededRandom(seed), (events) => {
      if (options.seed !== undefined) console.log(events.join("\n"));
    });
    for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
    incidents += result.incidents.length;
  } catch (error) {
    failures++;
    console.log(`✗ seed ${seed}: ${error instanceof Violation ? error.invariant : "the simulation itself"}`);
    console.log(error instanceof Error ? error.stack : error);
    if (options["until-violation"]) process.exit(1);
  }
}
const { failovers, rivalries, received, lost, kept, renewed } = totals;
console.log(
  `${count} seeds, ${failures} violations: ${incidents} incidents, ${failovers} failovers, ${rivalries} times by two sites at once, ${received} writes answered, ${lost} of them lost and listed; ${kept} nodes kept their data, ${renewed} got new ones`,
);
process.exitCode = failures === 0 ? 0 : 1;

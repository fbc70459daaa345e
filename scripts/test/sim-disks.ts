// `npm run sim -- disks [--seeds N] [--from S]`: fills the disks of simulated clusters in each known way.
import { readOptions } from "#test/command/read-options.ts";
import { CAUSES, simulateDisks } from "#test/simulation/disks/simulate-disks.ts";

const { seeds, from } = readOptions({ seeds: 25, from: 1 });
let failures = 0;
for (let seed = from; seed < from + seeds; seed++) {
  for (const cause of CAUSES) {
    await simulateDisks(seed, cause).catch((error: Error) => {
      failures++;
      console.log(`✗ seed ${seed}, ${cause}: ${error.message}`);
    });
  }
}
console.log(`${seeds * CAUSES.length - failures} passed, ${failures} failed`);
process.exitCode = failures === 0 ? 0 : 1;

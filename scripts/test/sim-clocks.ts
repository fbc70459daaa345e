// `npm run sim -- clocks [--seeds N] [--from S]`: a year of clock faults for each seed.
import { readOptions } from "#test/command/read-options.ts";
import { drawYear, simulateClocks } from "#test/simulation/clocks/simulate-clocks.ts";

const { seeds, from } = readOptions({ seeds: 30, from: 1 });
let failures = 0;
let tokens = 0;
for (let seed = from; seed < from + seeds; seed++) {
  try {
    tokens += await simulateClocks(seed, drawYear(seed));
  } catch (error) {
    failures++;
    console.log(String(error));
  }
}
console.log(`${seeds} seeds, ${failures} violations: ${tokens} tokens lived for their TTLs`);
process.exitCode = failures === 0 ? 0 : 1;

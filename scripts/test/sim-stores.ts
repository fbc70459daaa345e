// `npm run sim -- stores [--seeds N] [--from S]`: clusters over a store that goes back in time again and again (docs/decisions/shared-stores.md).
// `--seed S`: one run again, with its events.
import { readOptions } from "#test/command/read-options.ts";
import { goBack } from "#test/shared-store/going-back.ts";

const { seeds, from, seed } = readOptions({ seeds: 300, from: 1, seed: undefined });
const isOne = seed !== undefined;
const startedMs = performance.now();
const sums = { restores: 0, confirmed: 0, failures: 0 };
for (let next = seed ?? from; next < (isOne ? next + 1 : from + seeds); next++) {
  const { broken, restores, confirmed } = await goBack(next, isOne ? console.log : undefined);
  sums.restores += restores;
  sums.confirmed += confirmed;
  if (broken !== undefined) {
    sums.failures++;
    console.log(`✗ seed ${next}: ${broken.split("\n")[0]}`);
  }
  if (isOne) break;
}
const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
console.log(
  `${sums.restores} restores, ${sums.confirmed} confirmed writes in ${seconds} s: ${sums.failures} runs broke a promise`,
);
process.exitCode = sums.failures === 0 ? 0 : 1;

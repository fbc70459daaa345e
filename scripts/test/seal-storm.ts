// `npm run chaos -- seal-storm [--seals N --writers N]`: seals and unseals a node N times under write load, then opens every
// record that it has stored.
import { readOptions } from "#test/command/read-options.ts";
import { runSealStorm } from "#test/durability/seal-storm.ts";

const { seals, writers } = readOptions({ seals: 10_000, writers: 16 });
const startedMs = performance.now();
const report = await runSealStorm({
  seals,
  writers,
  onSeal: (count, now) => {
    if (count % 500 === 0) console.log(`${count} seals: ${JSON.stringify(now)}`);
  },
});
const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
console.log(`${seals} seals in ${seconds} s, every record opens: ${JSON.stringify(report)}`);

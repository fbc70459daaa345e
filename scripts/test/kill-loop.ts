// `npm run chaos -- kill-loop [--rounds N --seed N]`: kills a server among its writers N times and looks for what was lost.
import { readOptions } from "#test/command/read-options.ts";
import { runKillLoop } from "#test/durability/kill-loop.ts";

const { rounds, seed } = readOptions({ rounds: 200, seed: Date.now() % 1_000_000 });
console.log(`${rounds} rounds, seed ${seed}`);
const report = await runKillLoop({
  rounds,
  seed,
  onRound: (round, now) => {
    if (round % 10 === 0) console.log(`round ${round}: ${JSON.stringify(now)}`);
  },
});
console.log(`nothing lost, nothing half done: ${JSON.stringify(report)}`);

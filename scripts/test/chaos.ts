// `npm run chaos -- [--minutes N] [--seed S] [--only "kill -9,SIGSTOP"] [--peer] [--storage etcd] [--keep]`: breaks three real
// nodes in every way we know while clients work, and checks what these were told. With --peer another cluster unseals them
// and is broken too. With --storage they share a store, which is broken too. A run that fails leaves its history, and says how to run its plan again.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeRun } from "#test/chaos/describe-run.ts";
import { faultNames } from "#test/chaos/faults/draw-plan.ts";
import { runChaos } from "#test/chaos/run-chaos.ts";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { chosenStore } from "#test/shared-store/servers/chosen-store.ts";

const MAX_SHOWN = 20;

const options = readOptions({
  minutes: 3,
  seed: Date.now() % 1_000_000,
  only: "",
  peer: false,
  storage: "",
  keep: false,
});
const { minutes, seed, peer: hasPeer } = options;
const storage = chosenStore(options.storage);
const kinds = choose(faultNames({ hasPeer, hasStore: storage !== undefined }), options.only);
const folder = mkdtempSync(join(tmpdir(), `coffer-chaos-${seed}-`));
const only = options.only && ` --only "${options.only}"`;
const over = storage === undefined ? "" : ` --storage ${storage}`;
const again = `npm run chaos -- --minutes ${minutes} --seed ${seed}${hasPeer ? " --peer" : ""}${over}${only}`;
console.log(again);

let hasFailed = true;
try {
  const report = await runChaos({
    seed,
    seconds: minutes * 60,
    kinds,
    hasPeer,
    storage,
    folder,
    say: (line) => console.log(line),
  });
  for (const line of ["", ...describeRun(report), ""]) console.log(line);
  const { problems } = report;
  hasFailed = problems.length > 0;
  for (const problem of problems.slice(0, MAX_SHOWN)) console.log(`✗ ${problem}`);
  if (problems.length > MAX_SHOWN) console.log(`✗ … and ${problems.length - MAX_SHOWN} more`);
  if (!hasFailed) console.log("nothing lost, nothing done twice, every history linearizable");
} finally {
  if (hasFailed) console.log(`the same plan again: ${again}`);
  if (hasFailed || options.keep) console.log(`history and logs: ${folder}`);
  else rmSync(folder, { recursive: true, force: true });
  process.exitCode = hasFailed ? 1 : 0;
}

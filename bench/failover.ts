// Three nodes lose their leader over and over while applications write through all of them.
// `npm run bench -- failover [--quick] [--json FILE] [--rounds N] [--only "kill -9,SIGTERM"] [--per-second 400]
// [--calm-minutes 20] [--storage postgresql] [--directory D] [--keep]`. Exits 1 when a gate is missed.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { AppCluster } from "./failover/app-cluster.ts";
import { calm } from "./failover/calm.ts";
import { gatesOf } from "./failover/failover-gates.ts";
import { FailoverRun } from "./failover/failover-run.ts";
import { FAULT_NAMES } from "./failover/faults.ts";
import { syncRate } from "./failover/sync-rate.ts";
import { Writers } from "./failover/writers.ts";
import { startStore } from "./process/start-store.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport } from "./report/report.ts";

const options = readOptions({
  quick: false,
  json: "",
  rounds: undefined,
  only: "",
  "per-second": 400,
  directory: tmpdir(),
  "calm-minutes": 0,
  storage: "",
  keep: false,
});

const { json, quick: isQuick, "per-second": perSecond, "calm-minutes": minutes } = options;
const rounds = options.rounds ?? (isQuick ? 1 : undefined);
const faults = choose(FAULT_NAMES, options.only);
const scratch = mkdtempSync(join(options.directory, "coffer-bench-failover-"));
const report = newReport("failover", { rounds, faults, perSecond });

try {
  report.rows.push(syncRate(scratch, isQuick ? 200 : 1500));
  await using store = await startStore(options.storage);
  await using app = await AppCluster.start(scratch, undefined, store?.storage(store.port));
  const { nodes } = app.cluster;
  try {
    if (minutes > 0) report.rows.push(await calm(app, minutes));
    await using writers = new Writers({ nodes, token: app.token, perSecond });
    const run = new FailoverRun({ app, writers, rounds, say: (line) => console.error(line) });
    for (const fault of faults) report.rows.push(await run.repeat(fault));
  } finally {
    if (options.keep)
      for (const { name, output } of nodes) writeFileSync(join(scratch, `${name}.log`), output);
  }
  report.gates = gatesOf(report, store === undefined ? "raft" : "shared");
  finishReport(report, { json, isQuick });
} finally {
  if (options.keep) console.error(`the nodes' logs: ${scratch}`);
  else rmSync(scratch, { recursive: true, force: true });
}

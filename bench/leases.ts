// Three nodes with a million leases beside three without: memory, starts, changes of leader, and reads while thousands of leases end at
// once. `npm run bench -- leases [--quick] [--json FILE] [--leases 1000000] [--ending 10000] [--rounds N] [--patience SECONDS]
// [--directory D] [--only life] [--data D] [--fill]`: filling the nodes takes minutes, so they stay in `--data`, where `--fill` does nothing else. Exits 1 when a gate is missed.
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { AppCluster } from "./cluster/app-cluster.ts";
import { fillLeases } from "./leases/fill-leases.ts";
import { gatesOf } from "./leases/lease-gates.ts";
import { endingsOf, lifeOf, WITH, WITHOUT } from "./leases/lease-run.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport, type Row } from "./report/report.ts";

const options = readOptions({
  quick: false,
  json: "",
  leases: undefined,
  ending: undefined,
  rounds: undefined,
  patience: undefined,
  directory: tmpdir(),
  data: "",
  only: "",
  fill: false,
});
const { quick: isQuick, json } = options;
const parts = choose(["life", "endings"], options.only);
const KEYS = 1000;
const NODES = 3;
const plan = {
  leases: options.leases ?? (isQuick ? 2000 : 1_000_000),
  ending: options.ending ?? (isQuick ? 500 : 10_000),
  endings: isQuick ? 1 : Math.min(3, options.rounds ?? 3),
  timeoutMs: (options.patience ?? (isQuick ? 15 : 40)) * 1000,
  rounds: options.rounds ?? (isQuick ? 1 : 10),
  responses: isQuick ? 1000 : 30_000,
};
const scratch = mkdtempSync(join(options.directory, "coffer-bench-leases-"));
const report = newReport("leases", plan);

async function filled(): Promise<AppCluster> {
  const folder = options.data || join(scratch, "with");
  if (existsSync(folder)) return AppCluster.reopen(folder);
  mkdirSync(folder, { recursive: true });
  // One node writes least, and has nobody who could take the lead from it. The others fetch its state.
  {
    await using app = await AppCluster.start(folder, 1);
    await app.fill(KEYS);
    await fillLeases(app, plan.leases);
    await app.grow(NODES);
    await app.keep();
  }
  return AppCluster.reopen(folder);
}

async function measure(): Promise<void> {
  {
    await using app = await filled();
    if (parts.includes("life")) report.rows.push(await lifeOf(app, WITH, plan));
    if (parts.includes("endings")) report.rows.push(await endingsOf(app, plan));
  }
  if (parts.includes("life")) report.rows.push(await withoutLeases());
  report.gates = gatesOf(report);
  finishReport(report, { json, isQuick });
}

async function withoutLeases(): Promise<Row> {
  mkdirSync(join(scratch, "without"));
  await using app = await AppCluster.start(join(scratch, "without"));
  await app.fill(KEYS);
  return lifeOf(app, WITHOUT, plan);
}

try {
  if (options.fill) await (await filled())[Symbol.asyncDispose]();
  else await measure();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

// Compares three nodes that have a million leases and 2,300 namespaces with three empty ones: memory, starts,
// failovers, and reads while many leases expire together.
//
// `npm run bench -- leases [--quick] [--json FILE] [--leases 1000000] [--namespaces 2300] [--ending 100000]
// [--rounds N] [--patience SECONDS] [--directory D] [--only life] [--data D] [--fill]`
//
// Filling takes minutes, so `--data` keeps the nodes' data, and `--fill` only fills. `--patience` is the time for
// creating the leases that expire together. Exits with 1 if a target is missed.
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
import { addNamespaces } from "./scale/add-namespaces.ts";

const options = readOptions({
  quick: false,
  json: "",
  leases: undefined,
  namespaces: undefined,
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
  namespaces: options.namespaces ?? (isQuick ? 5 : 2300),
  ending: options.ending ?? (isQuick ? 500 : 100_000),
  timeoutMs: (options.patience ?? (isQuick ? 15 : 360)) * 1000,
  rounds: options.rounds ?? (isQuick ? 1 : 5),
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
    await addNamespaces(app.cluster.root(await app.cluster.leader()), plan.namespaces);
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
  return await lifeOf(app, WITHOUT, plan);
}

try {
  if (options.fill) await (await filled())[Symbol.asyncDispose]();
  else await measure();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

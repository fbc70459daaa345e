// Measures what grows with a deployment: the CPU time of large lists relative to another server, idle CPU time
// with many namespaces, the memory that remains after a load, and reads at the leader of three nodes.
//
// `npm run bench -- scale [PROGRAM] [--quick] [--json FILE] [--only lists,idle,memory,leader] [--tokens 100000]
// [--namespaces 2300] [--seconds 180] [--directory D]`
//
// PROGRAM is `bao` or another server with namespaces. Exits with 1 if a target is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atLeast, atMost, type Gate, newReport, type Row } from "./report/report.ts";
import { idleWithNamespaces, memoryAfterLoad } from "./scale/idle-rows.ts";
import { readsAtLeader } from "./scale/leader-row.ts";
import { listRows } from "./scale/list-rows.ts";

const others: string[] = [];
const options = readOptions(
  {
    quick: false,
    json: "",
    only: "",
    tokens: undefined,
    namespaces: undefined,
    seconds: undefined,
    directory: tmpdir(),
  },
  others,
);
const { quick: isQuick, json } = options;
const plan = {
  tokens: options.tokens ?? (isQuick ? 100 : 100_000),
  namespaces: options.namespaces ?? (isQuick ? 20 : 2300),
  seconds: options.seconds ?? (isQuick ? 1 : 180),
  responses: isQuick ? 100 : 30_000,
  rounds: isQuick ? 1 : 30,
};
const scratch = mkdtempSync(join(options.directory, "coffer-bench-scale-"));
const report = newReport("scale", { ...plan, others });

function start(program: string = THIS_CHECKOUT, nodes = 1): Promise<VaultCluster> {
  const folder = mkdtempSync(join(scratch, "server-"));
  return VaultCluster.start({ program, folder, nodes, isDeployed: true });
}

const PARTS = {
  lists: {
    gate: (name: string, ratio: number): Gate => atMost(name, ratio, 1),
    async measure(): Promise<Row[]> {
      await using ours = await start();
      await using theirs = others[0] === undefined ? undefined : await start(others[0]);
      return await listRows(ours, theirs, plan);
    },
  },
  idle: {
    gate: (name: string, ratio: number): Gate => atMost(name, ratio, 1.2),
    async measure(): Promise<Row[]> {
      await using full = await start();
      await using empty = await start();
      return [await idleWithNamespaces(full, empty, plan)];
    },
  },
  memory: {
    gate: (name: string, ratio: number): Gate => atMost(name, ratio, 1.15),
    async measure(): Promise<Row[]> {
      await using node = await start();
      return [await memoryAfterLoad(node, plan)];
    },
  },
  leader: {
    gate: (name: string, ratio: number): Gate => atLeast(name, ratio, 0.75),
    async measure(): Promise<Row[]> {
      await using single = await start();
      await using cluster = await start(THIS_CHECKOUT, 3);
      return [await readsAtLeader(single, cluster, plan)];
    },
  },
};

try {
  for (const name of choose(["lists", "idle", "memory", "leader"] as const, options.only)) {
    for (const row of await PARTS[name].measure()) {
      report.rows.push(row);
      if (row.figures.ratio !== undefined) report.gates.push(PARTS[name].gate(row.name, row.figures.ratio));
    }
  }
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

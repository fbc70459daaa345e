// Times what operators wait for during an incident, on three nodes with TLS that hold much data.
//
// `npm run bench -- bulk [PROGRAM...] [floor] [--only save,restore,replace,failover,start,leases,tokens]
// [--secrets 40000] [--tokens 20000] [--namespaces 0] [--expiring 100000] [--rounds 3] [--client]
// [--limit MIB] [--cgroup FOLDER] [--directory D] [--quick] [--json FILE]`
//
// Each PROGRAM, such as vault, bao or another build of Coffer, runs after this checkout, with the same data:
// `--secrets` of 1 KB, and `--tokens` that outlive the run. `floor` adds a process that only reads, hashes and
// writes the same records with LevelDB. `leases` (one-time SSH passwords) and `tokens` each let `--expiring`
// expire together, once. The other rows are medians of `--rounds`.
//
// `--client` reads and writes during every row; during an expiry, a client always reads. `--limit` enforces a
// memory limit on each node, which needs root with cgroup v1, or a delegated `--cgroup`.
// Exits with 1 if a row fails or misses its target.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { BulkCluster } from "./bulk/bulk-cluster.ts";
import { bulkGates, OWN, rowName } from "./bulk/bulk-gates.ts";
import { expireTogether } from "./bulk/expiry.ts";
import { floorOf } from "./bulk/floor.ts";
import { failOver, replaceNode, restore, save, start } from "./bulk/operations.ts";
import type { Figures } from "./bulk/timed.ts";
import { MemoryLimit } from "./process/memory-limit.ts";
import { finishReport } from "./report/finish-report.ts";
import { median, newReport, rounded } from "./report/report.ts";

const words: string[] = [];
const options = readOptions(
  {
    only: "",
    secrets: undefined,
    tokens: undefined,
    namespaces: 0,
    expiring: undefined,
    rounds: undefined,
    client: false,
    limit: 0,
    cgroup: "",
    directory: tmpdir(),
    quick: false,
    json: "",
  },
  words,
);
const { quick: isQuick, json } = options;
const plan = {
  secrets: options.secrets ?? (isQuick ? 200 : 40_000),
  tokens: options.tokens ?? (isQuick ? 100 : 20_000),
  namespaces: options.namespaces,
  expiring: options.expiring ?? (isQuick ? 200 : 100_000),
  rounds: options.rounds ?? (isQuick ? 1 : 3),
  hasClient: options.client,
  calmMs: isQuick ? 1000 : 10_000,
};
const OPERATIONS = {
  save,
  restore,
  replace: replaceNode,
  failover: failOver,
  start,
  leases: (cluster: BulkCluster) => expireTogether(cluster, "leases"),
  tokens: (cluster: BulkCluster) => expireTogether(cluster, "tokens"),
};
const operations = choose(Object.keys(OPERATIONS) as (keyof typeof OPERATIONS)[], options.only);
const others = words.filter((word) => word !== "floor");
const report = newReport("bulk", { ...plan, limitMiB: options.limit, others });
const scratch = mkdtempSync(join(options.directory, "coffer-bench-bulk-"));

function record(operation: string, server: string, rounds: readonly Figures[]): void {
  const medianOf = (name: string): number => rounded(median(rounds.map((one) => one[name] ?? Number.NaN)));
  const figures = Object.fromEntries(Object.keys(rounds[0] ?? {}).map((name) => [name, medianOf(name)]));
  report.rows.push({ name: rowName(operation, server), figures });
  console.error(rowName(operation, server), JSON.stringify(figures));
}

async function measure(server: string, folder: string): Promise<void> {
  const path = server === OWN ? THIS_CHECKOUT : resolve(server);
  using limit = options.limit > 0 ? new MemoryLimit(options.limit * 2 ** 20, options.cgroup) : undefined;
  await using cluster = await BulkCluster.start(limit?.wrap(path, folder) ?? path, folder, plan);
  for (const operation of operations) {
    const count = operation === "leases" || operation === "tokens" ? 1 : plan.rounds;
    const rounds: Figures[] = [];
    while (rounds.length < count) rounds.push(await OPERATIONS[operation](cluster));
    record(operation, server, rounds);
  }
  if (server !== OWN || !words.includes("floor")) return;
  const snapshot = await cluster.savedSnapshot();
  await cluster.stop();
  for (const [operation, figures] of await floorOf(snapshot, folder, plan.expiring))
    record(operation, "floor", [figures]);
}

try {
  for (const server of [OWN, ...others]) {
    const folder = mkdtempSync(join(scratch, "run-"));
    // One server's failure must not cost the other rows of a long run.
    await measure(server, folder).catch((error: unknown) => {
      console.error(`${server} failed:`, error);
      process.exitCode = 1;
    });
    rmSync(folder, { recursive: true });
  }
  report.rows.sort((a, b) => a.name.localeCompare(b.name));
  report.gates = bulkGates(report.rows, others);
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

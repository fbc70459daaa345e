// Measures what grows with a deployment: the CPU time of large lists relative to another server, idle CPU time
// with many namespaces, the memory that remains after a load, reads at the leader of three nodes, and logins
// whose tokens keep expiring.
//
// `npm run bench -- scale [PROGRAM] [--quick] [--json FILE] [--only lists,idle,memory,leader,logins,JOB…]
// [--tokens 100000] [--namespaces 2300] [--seconds 180] [--logins 200000] [--directory D]
// [--through leader,standby,forwarded] [--scale 1] [--cgroup FOLDER]`
//
// The jobs `entities`, `openapi`, `readers`, `connections`, `connection-cost`, `revoke` and `disable` each get
// three nodes that audit to standard output, under an enforced limit of 1 GiB per node. A killed node fails
// the run. The limit needs root with cgroup v1, or a delegated `--cgroup`; `--quick` runs without it.
// `--scale` multiplies the jobs' sizes.
//
// PROGRAM is `bao` or another server with namespaces. Exits with 1 if a target is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { MemoryLimit } from "./process/memory-limit.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atLeast, atMost, type Gate, newReport, type Row } from "./report/report.ts";
import { idleWithNamespaces, memoryAfterLoad } from "./scale/idle-rows.ts";
import { readsAtLeader } from "./scale/leader-row.ts";
import { LIMIT_BYTES, LIMIT_JOBS, recordIn } from "./scale/limit/limit-report.ts";
import { LongTurns } from "./scale/limit/long-turns.ts";
import { type JobRun, WAYS } from "./scale/limit/watch-job.ts";
import { listRows } from "./scale/list-rows.ts";
import { loginsWithShortTtls } from "./scale/login-row.ts";

const others: string[] = [];
const options = readOptions(
  {
    quick: false,
    json: "",
    only: "",
    tokens: undefined,
    namespaces: undefined,
    seconds: undefined,
    logins: undefined,
    through: "",
    scale: undefined,
    cgroup: "",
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
  logins: options.logins ?? (isQuick ? 1000 : 200_000),
  ways: choose(WAYS, options.through),
  scale: options.scale ?? (isQuick ? 0.005 : 1),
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
  logins: {
    gate: (name: string, ratio: number): Gate => atMost(name, ratio, 1.2),
    async measure(): Promise<Row[]> {
      const folder = mkdtempSync(join(scratch, "server-"));
      await using node = await VaultCluster.start({ program: THIS_CHECKOUT, folder });
      return [await loginsWithShortTtls(node, plan.logins)];
    },
  },
};

async function runLimited(job: (run: JobRun) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(scratch, "cluster-"));
  using limit = isQuick ? undefined : new MemoryLimit(LIMIT_BYTES, options.cgroup);
  const program = limit?.wrap(THIS_CHECKOUT, folder) ?? THIS_CHECKOUT;
  const turns = new LongTurns(folder);
  const deployed = { nodes: 3, isDeployed: true, auditsToStdout: true, env: turns.env };
  await using cluster = await VaultCluster.start({ program, folder, ...deployed });
  await job({ cluster, turns, ...plan, record: recordIn(report) });
}

function isJob(name: string): name is keyof typeof LIMIT_JOBS {
  return name in LIMIT_JOBS;
}

try {
  const names = Object.keys({ ...PARTS, ...LIMIT_JOBS }) as (keyof typeof PARTS | keyof typeof LIMIT_JOBS)[];
  for (const name of choose(names, options.only)) {
    if (isJob(name)) {
      await runLimited(LIMIT_JOBS[name]);
      continue;
    }
    for (const row of await PARTS[name].measure()) {
      report.rows.push(row);
      if (row.figures.ratio !== undefined) report.gates.push(PARTS[name].gate(row.name, row.figures.ratio));
    }
  }
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

// One program's cluster under one condition.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { VaultCluster } from "../process/vault-cluster.ts";
import { median, rounded } from "../report/report.ts";
import { CONDITIONS, type ConditionName } from "./conditions.ts";
import { prepareLoad, type Result, runLoad, TIMEOUT_SECONDS } from "./mixed-load.ts";
import type { NameServers } from "./name-servers.ts";

export const SNAPSHOT_SECONDS = 120;

interface RunOptions {
  readonly program: string;
  readonly condition: ConditionName;
  readonly folder: string;
  readonly dns: NameServers;
  readonly seconds: number;
  readonly perSecond: number;
  readonly busy: number;
}

type Figures = Record<"successShare" | "medianMs" | "maxMs" | "newTerms" | "snapshots", number>;

export async function runDegraded(options: RunOptions): Promise<Figures> {
  const { program, condition, folder, seconds } = options;
  await using cluster = await VaultCluster.start({
    program,
    folder,
    nodes: 3,
    isDeployed: true,
    domain: "bench.test",
    keepsLogs: true,
  });
  using root = cluster.root;
  using clients = new DisposableStack();
  const timeoutMs = TIMEOUT_SECONDS * 1000;
  const nodes = cluster.addresses.map((address) => clients.use(root.with({ address, timeoutMs })));
  const calls = await prepareLoad(root);
  const countSnapshots = await scheduleSnapshots(root, join(folder, "snapshots"));
  await runLoad(nodes, calls, { seconds: 10, perSecond: 20 });
  const leader = cluster.pids.indexOf(await cluster.recover());
  const before = { term: await termOf(root), snapshots: countSnapshots() };

  using undo = new DisposableStack();
  await CONDITIONS[condition]({
    ...options,
    cluster,
    leader,
    undo,
    maxSeconds: seconds + 3 * TIMEOUT_SECONDS,
  });
  const results = await runLoad(nodes, calls, options);
  const snapshots = countSnapshots() - before.snapshots;
  undo.dispose();

  const statuses = [...Map.groupBy(results, ({ status }) => status)];
  const tally = statuses.map(([status, all]) => `${all.length} × ${status || "no response"}`);
  console.error(`${condition}, ${program}: ${tally.join(", ")}`);
  const newLeader = nodes[cluster.pids.indexOf(await cluster.recover())] ?? root;
  return { ...summarize(results), newTerms: (await termOf(newLeader)) - before.term, snapshots };
}

function summarize(results: readonly Result[]): Omit<Figures, "newTerms" | "snapshots"> {
  const times = results.filter(({ status }) => status >= 200 && status < 300).map(({ ms }) => Math.round(ms));
  return {
    successShare: rounded(times.length / results.length),
    medianMs: median(times),
    maxMs: Math.max(0, ...times),
  };
}

/** Vault's community edition has no schedules. @returns a function that counts the completed snapshots */
async function scheduleSnapshots(root: HttpClient, directory: string): Promise<() => number> {
  const schedule = {
    storage_type: "local",
    path_prefix: directory,
    interval: SNAPSHOT_SECONDS,
    retain: 100,
    local_max_space: 1e9,
  };
  (await root.put("/v1/sys/storage/raft/snapshot-auto/config/bench", schedule)).expect(200, 204, 404);
  return () =>
    existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith(".snap")).length : 0;
}

async function termOf(node: HttpClient): Promise<number> {
  const { servers } = (await node.get("/v1/sys/storage/raft/autopilot/state")).expect(200).json.data;
  return Math.max(...Object.values<{ last_term: number }>(servers).map(({ last_term }) => last_term));
}

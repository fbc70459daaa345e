// Measures a cluster with many leases and without them: its memory, its starts and its changes of leader. Also measures
// reads while thousands of leases end together.
import { setTimeout as delay } from "node:timers/promises";
import { until } from "#test/until.ts";
import type { AppCluster } from "../cluster/app-cluster.ts";
import { restarts } from "../cluster/restarts.ts";
import { FailoverRun } from "../failover/failover-run.ts";
import type { FaultName } from "../failover/faults.ts";
import { Writers } from "../failover/writers.ts";
import { requestOf } from "../kv/kv-requests.ts";
import { Load } from "../load/load.ts";
import { warmUp } from "../load/warm-up.ts";
import { rssAnonMiB } from "../process/usage.ts";
import type { Row } from "../report/report.ts";
import { addEnding, hasEnding } from "./fill-leases.ts";

export const WITH = "with the leases";
export const WITHOUT = "without them";
export const ENDINGS = "reads while leases end";
const WRITES_PER_SECOND = 200;
const READS_PER_SECOND = 500;
const CONNECTIONS = 16;
const SLICE_MS = 10_000;
/** The second slice begins so long before the end. */
const BEFORE_MS = 500;
const WARMUP_READS = 10_000;
const TIMEOUT_MS = 600_000;

export interface LifePlan {
  /** How often the lead is passed on. */
  readonly rounds: number;
  /** Before memory is looked at: what a process does first decides how large it becomes. */
  readonly responses: number;
}

/** @param what `WITH` or `WITHOUT` */
export async function lifeOf(app: AppCluster, what: string, plan: LifePlan): Promise<Row> {
  const { cleanMs = Number.NaN, votesMs = Number.NaN } = (await restarts(app)).figures;
  await app.cluster.whole();
  const { gapP50Ms = Number.NaN, gapMaxMs = Number.NaN } = await failovers(app, "step-down", plan.rounds);
  const { gapP50Ms: killGapP50Ms = Number.NaN } = await failovers(app, "kill -9", plan.rounds);
  const memory = await memoryOf(app, plan.responses);
  return { name: what, figures: { cleanMs, votesMs, gapP50Ms, gapMaxMs, killGapP50Ms, ...memory } };
}

async function failovers(app: AppCluster, fault: FaultName, rounds: number): Promise<Row["figures"]> {
  const { nodes } = app.cluster;
  await using writers = new Writers({ nodes, token: app.token, perSecond: WRITES_PER_SECOND });
  const run = new FailoverRun({ app, writers, rounds, say: (line) => console.error(line) });
  return (await run.repeat(fault)).figures;
}

/** Of new processes that have all done the same. */
async function memoryOf(app: AppCluster, responses: number): Promise<Row["figures"]> {
  const { cluster, token, keys } = app;
  for (const node of cluster.nodes) {
    await node.restart();
    await cluster.whole();
  }
  const leader = await cluster.leader();
  const target = app.targetOf(leader);
  for (const row of ["kv2 read", "kv2 write"] as const) {
    await warmUp({ target, request: requestOf(row, token), keys }, responses);
  }
  const standbys = cluster.nodes.filter((node) => node !== leader).map(({ pid }) => rssAnonMiB(pid));
  return { leaderMiB: rssAnonMiB(leader.pid), standbyMiB: Math.max(...standbys) };
}

export interface EndingPlan {
  /** Leases that end together. */
  readonly ending: number;
  /** For making them. */
  readonly timeoutMs: number;
}

/** Compares reads during the expiration with those of the seconds before it. */
export async function endingsOf(app: AppCluster, { ending: count, timeoutMs }: EndingPlan): Promise<Row> {
  const { token, keys } = app;
  const order = { request: requestOf("kv2 read", token), keys, connections: CONNECTIONS };
  const target = app.targetOf(await app.cluster.leader());
  await warmUp({ ...order, target }, WARMUP_READS);
  const dueMs = performance.now() + timeoutMs;
  await addEnding(app, count, dueMs);
  await delay(Math.max(0, dueMs - SLICE_MS - 2 * BEFORE_MS - performance.now()));
  // Not before: idle connections are closed.
  using load = await Load.open({ ...order, target, perSecond: READS_PER_SECOND });
  const { p99Ms: calmP99Ms } = await load.slice(SLICE_MS);
  await delay(Math.max(0, dueMs - BEFORE_MS - performance.now()));
  const { p99Ms: endingP99Ms } = await load.slice(SLICE_MS);
  await until("the revocation of all leases", async () => !(await hasEnding(app)) || undefined, TIMEOUT_MS);
  const endedAfterMs = performance.now() - dueMs;
  return {
    name: ENDINGS,
    figures: { calmP99Ms, endingP99Ms, ofCalm: endingP99Ms / calmP99Ms, endedAfterMs },
  };
}

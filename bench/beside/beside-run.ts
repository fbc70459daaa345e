// One operation, asked of this checkout and of others in turns.
import { type Contestant, contest, type Standing } from "../load/contest.ts";
import { Load } from "../load/load.ts";
import type { LoadPlan } from "../load/load-plan.ts";
import type { Allocations } from "../process/allocations.ts";
import { rssAnonMiB } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import type { Row } from "../report/report.ts";
import { type BesideRow, requestOf } from "./beside-requests.ts";

export interface Entrant {
  /** A commit, or the path of a program. */
  readonly name: string;
  readonly cluster: VaultCluster;
  readonly isCoffer: boolean;
  /** `undefined` unless all servers run in Node. */
  readonly allocations: Allocations | undefined;
}

/** Which of three nodes the clients use, or a `single` node without a cluster. */
export const LAYOUTS = ["spread", "standby", "leader", "single"] as const;
export type Layout = (typeof LAYOUTS)[number];

export interface BesideRunOptions extends LoadPlan {
  readonly layout: Layout;
  /** A turn takes so many answers, in place of `sliceMs`. */
  readonly responses?: number;
  readonly keys: number;
  readonly here: Entrant;
  readonly others: readonly Entrant[];
}

/** @returns a row for each of the others */
export async function beside(options: BesideRunOptions, row: BesideRow, connections: number): Promise<Row[]> {
  const { here, others, keys, warmupResponses, layout } = options;
  using loads = new DisposableStack();
  const contestants: Contestant[] = [];
  for (const { name, isCoffer, cluster, allocations } of [here, ...others]) {
    const target = (await nodesFor(layout, cluster)).map((node) => cluster.targetOf(node));
    const { token, pids } = cluster;
    const order = { target, connections, request: requestOf(row, token), keys };
    const load = loads.use(await Load.open(order));
    // Compiled ahead of time, other programs have only caches to warm.
    await load.responses(isCoffer ? warmupResponses : Math.min(warmupResponses, keys));
    contestants.push({ name, load, serverPid: pids, ...(allocations && { allocations }) });
  }
  const [ours, ...theirs] = await contest(contestants, options);
  if (!ours) throw new TypeError("this checkout took part");
  return theirs.map((their, at) => ({
    name: `${row}, ${nodesOf(here)}${layout}, ${connections} conn, beside ${others[at]?.name}`,
    figures: ratios(ours, their),
  }));
}

async function nodesFor(layout: Layout, cluster: VaultCluster): Promise<number[]> {
  if (layout === "single") return [0];
  // This also waits until the new members are voters.
  const pid = await cluster.recover();
  const leader = cluster.pids.indexOf(pid);
  if (layout === "spread") return [...cluster.pids.keys()];
  return [layout === "leader" ? leader : (leader + 1) % cluster.pids.length];
}

/** Memory of the node that takes the most, and how many times theirs that is. */
export function memoryBeside({ here, others }: Pick<BesideRunOptions, "here" | "others">): Row[] {
  const most = ({ cluster }: Entrant): number => Math.max(...cluster.pids.map(rssAnonMiB));
  const ours = most(here);
  return others.map((other) => {
    const theirs = most(other);
    const figures = { memory: ours / theirs, mib: ours, theirMib: theirs };
    return { name: `memory after it, ${nodesOf(here)}beside ${other.name}`, figures };
  });
}

function nodesOf({ cluster }: Entrant): string {
  return cluster.pids.length === 1 ? "" : `${cluster.pids.length} nodes, `;
}

/** First how many times theirs ours is, then ours, then theirs. */
function ratios(ours: Standing, theirs: Standing): Record<string, number> {
  const { allocated } = theirs;
  return {
    rate: 1 / theirs.share,
    cpu: 1 / theirs.cpuShare,
    ...(allocated !== undefined && { allocated: (ours.allocated ?? Number.NaN) / allocated }),
    perSecond: ours.perSecond,
    cpuUs: ours.cpuUs,
    p99Ms: ours.p99Ms,
    theirPerSecond: theirs.perSecond,
    theirCpuUs: theirs.cpuUs,
    theirP99Ms: theirs.p99Ms,
  };
}

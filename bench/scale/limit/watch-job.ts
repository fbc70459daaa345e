// Measures what one job costs a cluster, and what it does to the cluster's other clients.
import { setTimeout as delay } from "node:timers/promises";
import { HttpClient } from "#test/http-client/http-client.ts";
import { PeakMemory, processMicros, rssAnonMiB } from "../../process/usage.ts";
import type { VaultCluster } from "../../process/vault-cluster.ts";
import type { Row } from "../../report/report.ts";
import type { LongTurns } from "./long-turns.ts";

export const WAYS = ["leader", "standby", "forwarded"] as const;
/** Where requests go. A standby serves reads itself, unless they are `forwarded`. */
export type Way = (typeof WAYS)[number];

export type Figures = Row["figures"];

export interface JobRun {
  readonly cluster: VaultCluster;
  readonly turns: LongTurns;
  readonly ways: readonly Way[];
  /** Multiplies all sizes. */
  readonly scale: number;
  /** @param tenth the same job with a tenth of the data */
  record(name: string, figures: Figures, tenth?: Figures): void;
}

const JOB_TIMEOUT_MS = 120_000;
const OTHERS_PAUSE_MS = 250;

export function routeOf(cluster: VaultCluster, way: Way) {
  const { addresses, target, rootToken: token } = cluster;
  const options = { address: addresses[way === "leader" ? 0 : 1] ?? "", ca: target.ca, token };
  return {
    ...options,
    headers: way === "forwarded" ? { "x-vault-forward": "active-node" } : {},
    client: () => new HttpClient({ ...options, timeoutMs: JOB_TIMEOUT_MS }),
  };
}

/** @returns how many requests of an unrelated client have failed */
async function askUntil(
  { target, token }: VaultCluster,
  address: string,
  signal: AbortSignal,
): Promise<number> {
  using client = new HttpClient({ address, ca: target.ca, token });
  let failed = 0;
  for (; !signal.aborted; await delay(OTHERS_PAUSE_MS, undefined, { signal }).catch(() => {})) {
    const response = await client.get("/v1/auth/token/lookup-self").catch(() => undefined);
    if (response?.status !== 200) failed++;
  }
  return failed;
}

/** @throws Error if a node has been killed */
export async function watchJob({ cluster, turns }: JobRun, job: () => Promise<Figures>): Promise<Figures> {
  const { pids, addresses } = cluster;
  const [term, micros, beforeMiB] = [await cluster.term(), processMicros(pids), pids.map(rssAnonMiB)];
  using owner = new DisposableStack();
  const peaks = pids.map((pid) => owner.use(new PeakMemory([pid])));
  const ended = new AbortController();
  turns.reset();
  const [figures, ...failures] = await Promise.all([
    job().finally(() => ended.abort()),
    ...addresses.map((address) => askUntil(cluster, address, ended.signal)),
  ]);
  return {
    ...figures,
    cpuS: (processMicros(pids) - micros) / 1e6,
    blockedMs: turns.longestMs,
    peakMiB: Math.max(...peaks.map(({ mib }) => mib)),
    grownMiB: Math.max(0, ...peaks.map(({ mib }, at) => mib - (beforeMiB[at] ?? 0))),
    failedOthers: failures.reduce((sum, failed) => sum + failed),
    elections: (await cluster.term()) - term,
  };
}

// Sends waves of pods to a new cluster, while this process acts as the kubelet and Prometheus.
import { setTimeout as delay } from "node:timers/promises";
import { HttpClient } from "#test/http-client/http-client.ts";
import { fillKv } from "../kv/fill-kv.ts";
import { requestOf } from "../kv/kv-requests.ts";
import { HEALTH, type ProbeResult, probeUntil } from "../load/probe.ts";
import { numbered, type RequestParts } from "../load/request-parts.ts";
import { PeakMemory, processMicros } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import { median, type Row } from "../report/report.ts";
import type { ConfigureLogins, LoginMethod } from "./fleet-logins.ts";
import type { PodGenerator, Wave } from "./pod-generator.ts";

export const WAVES = {
  cold: { pods: 1000, atOnce: 32 },
  warm: { pods: 2000, atOnce: 32 },
  burst: { pods: 3000, atOnce: 3000 },
  "step-down": { pods: 3000, atOnce: 3000 },
  flood: { pods: 30_000, atOnce: 30_000 },
  ingress: { pods: 30_000, atOnce: 30_000 },
} as const;
export type WaveName = keyof typeof WAVES;

/** A multiple of the three nodes, so that each connection goes to one of them. */
const INGRESS_CONNECTIONS = 60;
const SECRETS = 200;
const PROBE_PAUSE_MS = 500;
const SCRAPE_PAUSE_MS = 5000;
/** By then, most pods of a burst are waiting for their logins. */
const STEP_DOWN_AFTER_MS = 6000;

export interface FleetPlan {
  readonly generate: PodGenerator;
  readonly method: LoginMethod;
  readonly configure: ConfigureLogins;
  readonly http2: boolean;
  readonly waves: readonly WaveName[];
  /** Multiplies the number of pods. */
  readonly scale: number;
}

/** @returns a row for each wave */
export async function runFleet(cluster: VaultCluster, plan: FleetPlan): Promise<Row[]> {
  const { method, http2, scale } = plan;
  using root = cluster.root;
  (await root.put(`/v1/sys/auth/${method}`, { type: method })).expect(200, 204);
  await fillKv({ target: cluster.target, token: cluster.token, keys: SECRETS, rows: ["kv2 write"] });
  const fleet = {
    addresses: cluster.addresses,
    http2,
    loginPath: `/v1/auth/${method}/login`,
    loginBodies: (await plan.configure(root)).map((body) => JSON.stringify(body)),
    secretPaths: Array.from(
      { length: SECRETS },
      (_, number) => numbered(requestOf("kv2 read", ""), number).path,
    ),
  };
  return await Array.fromAsync(plan.waves, async (name) => {
    const pods = Math.ceil(WAVES[name].pods * scale);
    const atOnce = WAVES[name].atOnce === WAVES[name].pods ? pods : WAVES[name].atOnce;
    const connections = name === "ingress" ? INGRESS_CONNECTIONS : 0;
    const leader = cluster.pids.indexOf(await cluster.recover());
    const [figures] = await Promise.all([
      measure(cluster, plan.generate, { ...fleet, pods, atOnce, connections }),
      name === "step-down" && stepDown(cluster, leader, STEP_DOWN_AFTER_MS * scale),
    ]);
    return { name, figures };
  });
}

async function stepDown(cluster: VaultCluster, leader: number, afterMs: number): Promise<void> {
  await delay(afterMs);
  using client = new HttpClient({ address: cluster.addresses[leader] ?? "", ca: cluster.target.ca });
  (await client.with({ token: cluster.rootToken }).put("/v1/sys/step-down", {})).expect(200, 204);
}

async function measure(cluster: VaultCluster, generate: PodGenerator, wave: Wave): Promise<Row["figures"]> {
  const termBefore = await cluster.term();
  const microsBefore = processMicros(cluster.pids);
  using memory = new PeakMemory(cluster.pids);
  const ended = new AbortController();
  const watch = (parts: RequestParts, pauseMs: number): Promise<ProbeResult[]> =>
    Promise.all(
      cluster.pids.map((_, at) => probeUntil({ target: cluster.targetOf(at), parts, pauseMs }, ended.signal)),
    );
  const [probes, scrapes, result] = await Promise.all([
    watch(HEALTH, PROBE_PAUSE_MS),
    watch(
      { method: "GET", path: "/v1/sys/metrics?format=prometheus", token: cluster.rootToken },
      SCRAPE_PAUSE_MS,
    ),
    generate(wave).finally(() => ended.abort()),
  ]);
  const { served = 0, ...failures } = result.outcomes;
  return {
    podsPerSecond: served / result.seconds,
    failed: wave.pods - served,
    ...failures,
    retries: result.retries,
    ...(result.rejectionMs.length > 0 && { median429Ms: median(result.rejectionMs) }),
    ...(result.failureMs.length > 0 && { medianFailureMs: median(result.failureMs) }),
    serverCpuMs: (processMicros(cluster.pids) - microsBefore) / 1000 / wave.pods,
    generatorCpuMs: result.cpuMs / wave.pods,
    peakMiB: memory.mib,
    probeMs: Math.max(...probes.map(({ slowestMs }) => slowestMs)),
    scrapeMs: Math.max(...scrapes.map(({ slowestMs }) => slowestMs)),
    failedProbes: [...probes, ...scrapes].reduce((sum, { failed }) => sum + failed, 0),
    elections: (await cluster.term()) - termBefore,
  };
}

// Measures what other clients see before, during and after a storm of AppRole logins.
import { setTimeout as delay } from "node:timers/promises";
import { fillKv } from "../kv/fill-kv.ts";
import { requestOf } from "../kv/kv-requests.ts";
import { Load } from "../load/load.ts";
import type { LoadOrder, Slice } from "../load/load-process.ts";
import { HEALTH, probeUntil } from "../load/probe.ts";
import type { RequestParts } from "../load/request-parts.ts";
import { PeakMemory } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import { atLeast, atMost, type Report, type Row } from "../report/report.ts";

const KEYS = 100;
const MAX_MEMORY_MIB = 512;
/** Kubernetes' default timeout for a probe. */
const MAX_P99_MS = 1000;
/** Reads count as normal again within this multiple of their latency before the storm. */
const MAX_OF_CALM = 3;
const MIN_OF_CAPACITY = 0.7;
const PROBE_PAUSE_MS = 500;
const IDS = { role_id: "bench-role", secret_id: "bench-secret-0123456789" };
const LOGIN: RequestParts = { method: "POST", path: "/v1/auth/approle/login", body: JSON.stringify(IDS) };

export interface StormPlan {
  /** The rate of logins, as a multiple of the highest rate that the cluster serves. */
  readonly factor: number;
  readonly stormMs: number;
  /** The length of each other phase, and of the pause after the storm. */
  readonly calmMs: number;
  readonly warmupResponses: number;
  readonly connections: number;
  /** The index of the node that gets all requests. */
  readonly node: number;
}

export async function loginStorm(
  cluster: VaultCluster,
  { factor, stormMs, calmMs, warmupResponses, connections, node }: StormPlan,
): Promise<Pick<Report, "rows" | "gates">> {
  const { token } = cluster;
  const target = cluster.targetOf(node);
  using root = cluster.root;
  const role = "/v1/auth/approle/role/bench";
  (await root.put("/v1/sys/auth/approle", { type: "approle" })).expect(204);
  (await root.put(role, { role_id: IDS.role_id, token_policies: ["app"], token_ttl: "10m" })).expect(
    200,
    204,
  );
  (await root.put(`${role}/custom-secret-id`, { secret_id: IDS.secret_id })).expect(200);
  await fillKv({ target, token, keys: KEYS, rows: ["kv2 write"] });
  using loads = new DisposableStack();
  async function open(
    request: RequestParts,
    pace: Pick<LoadOrder, "connections" | "perSecond">,
  ): Promise<Load> {
    return loads.use(await Load.open({ target, request, keys: KEYS, firstRequest: HEALTH, ...pace }));
  }

  const logins = await open(LOGIN, { connections: Math.min(connections, 128) });
  await logins.responses(warmupResponses);
  const capacity = await logins.slice(calmMs);
  const storm = await open(LOGIN, { connections, perSecond: factor * capacity.perSecond });
  const others = {
    "sys/health": await open(HEALTH, paced(10)),
    reads: await open(requestOf("kv2 read", token), paced(50)),
    writes: await open(requestOf("kv2 write", token), paced(10)),
  };
  const observe = (phase: string, ms: number): Promise<Row[]> =>
    Promise.all(
      Object.entries(others).map(async ([name, load]) => rowOf(`${name}, ${phase}`, await load.tried(ms))),
    );

  const termBefore = await cluster.term();
  const before = await observe("before", calmMs);
  using memory = new PeakMemory(cluster.pids);
  const [stormed, during, probes] = await Promise.all([
    storm.tried(stormMs),
    observe("during", stormMs),
    probeUntil({ target, parts: HEALTH, pauseMs: PROBE_PAUSE_MS }, AbortSignal.timeout(stormMs)),
  ]);
  await delay(calmMs);
  const after = await observe("after", calmMs);
  const loginsAfter = rowOf("logins, after", await logins.tried(calmMs));

  const observed = [...before, ...during, ...after, loginsAfter];
  const p99Of = (name: string): number =>
    observed.find((row) => row.name === name)?.figures.p99Ms ?? Number.NaN;
  const { 200: served = 0, 429: limited = 0, 503: unavailable = 0 } = stormed.statuses;
  return {
    rows: [rowOf("logins, before", capacity), rowOf("logins, during", stormed), ...observed],
    gates: [
      atMost("elections", (await cluster.term()) - termBefore, 0),
      atMost(
        "failed requests of other clients",
        observed.reduce((sum, row) => sum + (row.figures.failed ?? 0), probes.failed),
        0,
      ),
      atLeast(
        "successful logins during the storm, relative to before",
        (stormed.perSecond * served) / stormed.responses / capacity.perSecond,
        MIN_OF_CAPACITY,
      ),
      atMost("logins without 200, 429 or 503", stormed.responses - served - limited - unavailable, 0),
      atMost("p99 of sys/health during the storm, ms", p99Of("sys/health, during"), MAX_P99_MS),
      atMost("slowest sys/health on a new connection during the storm, ms", probes.slowestMs, MAX_P99_MS),
      atMost("p99 of reads during the storm, ms", p99Of("reads, during"), MAX_P99_MS),
      atMost(
        "p99 of reads after it, relative to before",
        p99Of("reads, after") / p99Of("reads, before"),
        MAX_OF_CALM,
      ),
      atMost("peak memory of a node, MiB", memory.mib, MAX_MEMORY_MIB),
    ],
  };
}

/** Enough connections to keep the rate while responses take up to a second. */
function paced(perSecond: number): { connections: number; perSecond: number } {
  return { connections: perSecond, perSecond };
}

function rowOf(name: string, { perSecond, p50Ms, p99Ms, responses, statuses }: Slice): Row {
  const served = statuses[200] ?? 0;
  const servedPerSecond = (perSecond * served) / responses;
  return { name, figures: { perSecond, servedPerSecond, failed: responses - served, p50Ms, p99Ms } };
}

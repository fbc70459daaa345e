// Lets many leases or tokens expire within one second, and times their revocation and the reads beside it.
import { setTimeout as delay } from "node:timers/promises";
import { Http1Client } from "../load/http1-client.ts";
import { requestBytes } from "../load/request-parts.ts";
import { repeat } from "../load/single-requests.ts";
import { type BulkCluster, FILL_CONNECTIONS } from "./bulk-cluster.ts";
import { SteadyClient } from "./steady-client.ts";
import { type Figures, timed } from "./timed.ts";

/** A role cannot set the TTL of a one-time password, so both kinds take it from their mount. */
const KINDS = {
  leases: { path: "ssh/creds/expiring", body: { ip: "127.0.0.1" }, mount: "ssh" },
  tokens: { path: "auth/token/create-orphan", body: { policies: ["app"] }, mount: "auth/token" },
};
type Kind = keyof typeof KINDS;

const BATCH = 500;
/** These show how fast the server creates them, and outlive the run. */
const SAMPLE = 2000;
const SAMPLE_TTL_MS = 86_400_000;
/** Vault updates its count of leases once per second. */
const COUNT_LAG_MS = 1500;
const POLL_MS = 500;

export async function expireTogether(cluster: BulkCluster, kind: Kind): Promise<Figures> {
  const { expiring, calmMs } = cluster.plan;
  await cluster.whole();
  const leader = await cluster.leader();
  if (kind === "leases") await mountSsh(cluster, leader);
  const sample = Math.min(SAMPLE, expiring);
  const startedMs = performance.now();
  await create(cluster, kind, sample, startedMs + SAMPLE_TTL_MS);
  let creatingMs = ((performance.now() - startedMs) * expiring) / sample;
  await delay(COUNT_LAG_MS);
  const lasting = await countLeases(cluster, leader);
  const haveExpired = async (): Promise<boolean> => {
    await delay(POLL_MS);
    return (await countLeases(cluster, leader)) <= lasting;
  };
  for (; ; creatingMs *= 2) {
    const dueMs = performance.now() + 1.3 * creatingMs + 2 * calmMs + COUNT_LAG_MS;
    console.error(
      `creating ${expiring} ${kind} that expire in ${Math.round((dueMs - performance.now()) / 1000)} s`,
    );
    if (await create(cluster, kind, expiring, dueMs)) return await watch(cluster, leader, dueMs, haveExpired);
    await delay(Math.max(0, dueMs - performance.now()));
    await cluster.until("the expiry of an incomplete set", haveExpired);
  }
}

async function watch(
  cluster: BulkCluster,
  leader: number,
  dueMs: number,
  haveExpired: () => Promise<boolean>,
): Promise<Figures> {
  const { calmMs } = cluster.plan;
  const readUntil = async (endMs: number): Promise<number> => {
    using reader = new SteadyClient(cluster, leader, "read");
    await delay(Math.max(0, endMs - performance.now()));
    return (await reader.finish()).p99Ms;
  };
  // The first reads compile code and fill caches.
  await readUntil(dueMs - calmMs);
  const calmReadP99Ms = await readUntil(dueMs);
  using reader = new SteadyClient(cluster, leader, "read");
  const figures = await timed(cluster, leader, async () => {
    await cluster.until("the expiry", haveExpired);
    return {};
  });
  const { p99Ms: readP99Ms, failed: failedReads } = await reader.finish();
  return { ...figures, calmReadP99Ms, readP99Ms, failedReads };
}

async function mountSsh(cluster: BulkCluster, leader: number): Promise<void> {
  const root = cluster.root(leader);
  (await root.put("/v1/sys/mounts/ssh", { type: "ssh" })).expect(204);
  const role = { key_type: "otp", default_user: "app", cidr_list: "127.0.0.0/8" };
  (await root.put("/v1/ssh/roles/expiring", role)).expect(204);
}

/** @returns whether all were created early enough to time calm reads before `dueMs` */
async function create(cluster: BulkCluster, kind: Kind, count: number, dueMs: number): Promise<boolean> {
  const { path, body, mount } = KINDS[kind];
  const { servers, plan } = cluster;
  const leader = await cluster.leader();
  const parts = {
    method: "POST",
    path: `/v1/${path}`,
    body: JSON.stringify(body),
    token: servers.rootToken,
  } as const;
  const request = { parts, bytes: requestBytes(parts) };
  const idle: Http1Client[] = [];
  const createOne = async (): Promise<void> => {
    const client = idle.pop() ?? (await Http1Client.open(servers.targetOf(leader)));
    const status = await client.send(request);
    if (client.isDismissed) client.close();
    else idle.push(client);
    if (status !== 200) throw new Error(`${path} returned ${status}`);
  };
  try {
    for (let created = 0; created < count; created += BATCH) {
      const leftMs = dueMs - performance.now();
      if (leftMs < plan.calmMs + COUNT_LAG_MS) return false;
      const tuning = { default_lease_ttl: `${Math.ceil(leftMs / 1000)}s` };
      (await cluster.root(leader).put(`/v1/sys/mounts/${mount}/tune`, tuning)).expect(200, 204);
      await repeat(FILL_CONNECTIONS, (at) => at < Math.min(BATCH, count - created), createOne);
    }
    return true;
  } finally {
    for (const client of idle) client.close();
  }
}

async function countLeases(cluster: BulkCluster, leader: number): Promise<number> {
  const { text } = (await cluster.root(leader).get("/v1/sys/metrics?format=prometheus")).expect(200);
  const count = /^\w+_expire_num_leases(?:\{.*\})? (\S+)$/m.exec(text)?.[1];
  if (count === undefined) throw new Error("the leader does not report its number of leases");
  return Number(count);
}

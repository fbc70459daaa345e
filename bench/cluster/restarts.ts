// How soon a node is back that holds many keys.
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { until } from "#test/until.ts";
import type { Row } from "../report/report.ts";
import type { AppCluster } from "./app-cluster.ts";

const TIMEOUT_MS = 120_000;

export async function restarts({ cluster }: AppCluster): Promise<Row> {
  await cluster.whole();
  const leader = await cluster.leader();
  const [standby, other] = cluster.nodes.filter((node) => node !== leader) as [ClusterNode, ClusterNode];
  await standby.end("SIGTERM");
  const cleanMs = await took(async () => {
    await standby.start();
    await isUnsealed(standby);
  });
  await cluster.whole();
  // With the third one gone there is no quorum without it.
  await standby.end("SIGKILL");
  await other.end("SIGTERM");
  const from = standby.output.length;
  const startedMs = performance.now();
  await standby.start();
  await until("a write", () => isWritten(cluster.root(leader)), TIMEOUT_MS);
  const votesMs = performance.now() - startedMs;
  const isWhole = (): true | undefined =>
    /the state's checksums are valid|verified the hash of the state/.test(standby.output.slice(from)) ||
    undefined;
  await until("a checked state", isWhole, TIMEOUT_MS);
  const wholeMs = performance.now() - startedMs;
  await other.start();
  return { name: "a node comes back", figures: { cleanMs, votesMs, wholeMs } };
}

async function took(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

function isUnsealed({ client, name }: ClusterNode): Promise<true> {
  const look = async (): Promise<true | undefined> =>
    (await client.get("/v1/sys/seal-status")).json.sealed === false || undefined;
  return until(`${name} is unsealed`, look, TIMEOUT_MS);
}

async function isWritten(root: ClusterNode["client"]): Promise<true | undefined> {
  return (await root.put("/v1/v2/data/restarts", { data: {} })).isDone || undefined;
}

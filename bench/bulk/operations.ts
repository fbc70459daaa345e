// The operations of the bulk benchmark. Each starts and ends with three voters.
import { type BulkCluster, NODES } from "./bulk-cluster.ts";
import { type Figures, settle, timed } from "./timed.ts";

const MARKER = "/v1/v1/marker";

async function quietLeader(cluster: BulkCluster): Promise<number> {
  await cluster.whole();
  await settle(cluster);
  return await cluster.leader();
}

export async function save(cluster: BulkCluster): Promise<Figures> {
  const leader = await quietLeader(cluster);
  return await timed(cluster, leader, async () => ({
    snapshotMiB: (await cluster.saveSnapshot(leader)) / 2 ** 20,
  }));
}

/** Until every node has applied the restore, and no longer returns a secret that the snapshot lacks. */
export async function restore(cluster: BulkCluster): Promise<Figures> {
  const file = await cluster.savedSnapshot();
  const leader = await quietLeader(cluster);
  (await cluster.root(leader).put(MARKER, { is: "newer" })).expect(204);
  return await timed(cluster, leader, async () => {
    await cluster.restoreSnapshot(leader, file);
    for (const node of NODES)
      await cluster.until("the restore", async () => (await cluster.root(node).get(MARKER)).status === 404);
    await cluster.caughtUp();
    return {};
  });
}

/** From the start of an empty node until it votes, which includes autopilot's default waits. */
export async function replaceNode(cluster: BulkCluster): Promise<Figures> {
  const { servers } = cluster;
  const leader = await quietLeader(cluster);
  const node = leader === 2 ? 1 : 2;
  await servers.stop(node, "SIGKILL");
  servers.erase(node);
  const peer = { server_id: `node${node + 1}` };
  (await cluster.root(leader).put("/v1/sys/storage/raft/remove-peer", peer)).expect(200, 204);
  return await timed(cluster, leader, async (elapsed) => {
    await servers.restart(node);
    await cluster.caughtUp();
    const caughtUpSeconds = elapsed();
    await cluster.whole();
    return { caughtUpSeconds };
  });
}

/** From `kill -9` of the leader until a write succeeds. Then the killed node starts again. */
export async function failOver(cluster: BulkCluster): Promise<Figures> {
  const leader = await quietLeader(cluster);
  const standby = (leader + 1) % NODES.length;
  const writes = async (): Promise<boolean> =>
    (await cluster.root(standby).put("/v1/v1/failover", { is: "over" })).status === 204;
  const figures = await timed(cluster, standby, async () => {
    await cluster.servers.stop(leader, "SIGKILL");
    await cluster.until("a write", writes, 1);
    return {};
  });
  const startedMs = performance.now();
  await cluster.servers.restart(leader);
  await cluster.caughtUp();
  return { ...figures, rejoinSeconds: (performance.now() - startedMs) / 1000 };
}

/** From the start of all nodes, after a clean stop, until each returns a secret. */
export async function start(cluster: BulkCluster): Promise<Figures> {
  const { servers } = cluster;
  const leader = await quietLeader(cluster);
  await Promise.all(NODES.map((node) => servers.stop(node, "SIGTERM")));
  return await timed(cluster, leader, async () => {
    await Promise.all(NODES.map((node) => servers.restart(node)));
    for (const node of NODES) {
      const reads = async () => (await cluster.root(node).get("/v1/v2/data/app/0")).status === 200;
      await cluster.until("a read", reads);
    }
    return {};
  });
}

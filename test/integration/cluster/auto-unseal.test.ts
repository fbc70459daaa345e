// Two clusters, as processes that know nothing but their configuration files: the transit engine of the one guards the
// root key of the other, whose three nodes restart, fail over and are replaced without a hand.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const peer = await UnsealPeer.startByScript();
after(() => peer[Symbol.asyncDispose]());
const cluster = await startCluster({
  nodes: 3,
  seal: { hcl: peer.seal() },
  keys: { shares: 3, threshold: 2 },
});
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

async function isSealed(node: ClusterNode): Promise<boolean> {
  return (await node.client.get("/v1/sys/seal-status")).expect(200).json.sealed;
}

test("initialized on one node, all three are unsealed and tell by whom", async () => {
  await writeUntilTaken(cluster.root(cluster.node(0)), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(cluster.node(2)), "/v1/kv/a", { n: 1 });
  for (const node of cluster.nodes) {
    const { type, sealed, recovery_seal, n, t } = (await node.client.get("/v1/sys/seal-status")).json;
    assert.deepEqual(
      { type, sealed, recovery_seal, n, t },
      { type: "transit", sealed: false, recovery_seal: true, n: 3, t: 2 },
    );
    await node.printed(/logged in to the seal's peer/);
  }
});

test("all three are killed: started again, they serve without a hand", async () => {
  await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  await cluster.whole();
  assert.equal((await cluster.root(cluster.node(1)).get("/v1/kv/a")).expect(200).data.n, 1);
});

test("a node's process and data are deleted: the new one joins and unseals itself", async () => {
  const lost = await cluster.leader();
  await lost.end("SIGKILL");
  lost.loseDisk();
  await lost.start();
  await cluster.whole();
  assert.equal((await cluster.root(lost).get("/v1/kv/a")).expect(200).data.n, 1);
});

test("the peer is down: a restarted node says so and waits, the others go on, and it unseals when the peer is back", async () => {
  const [waiting] = await cluster.followers();
  assert.ok(waiting);
  await peer.node.end("SIGKILL");
  const from = waiting.output.length;
  await waiting.restart();
  await waiting.printed(/cannot unseal automatically; will retry.*connection refused/, from);
  assert.equal(await isSealed(waiting), true);
  await writeUntilTaken(cluster.root(await cluster.leader()), "/v1/kv/meanwhile", { n: 2 });
  await peer.node.start();
  await waiting.printed(/the node was unsealed automatically/, from);
  await cluster.whole();
  assert.equal((await cluster.root(waiting).get("/v1/kv/meanwhile")).expect(200).data.n, 2);
});

test("the peer's key is rotated: the leader wraps the root key again, and old versions may go", async () => {
  await peer.rotateKey();
  const leader = await cluster.leader();
  const from = leader.output.length;
  leader.signal("SIGHUP");
  await leader.printed(/wrapped the root key with the seal's latest key/, from);
  await peer.forgetOldVersions();
  await Promise.all(cluster.nodes.map((node) => node.restart("SIGKILL")));
  await cluster.whole();
});

test("the peer is lost permanently: a seal that is added to all nodes takes over, and unseals them", async () => {
  await peer.node.end("SIGKILL");
  const added = (priority: string) => `seal "static" {
  ${priority}
  current_key    = "${"5c".repeat(32)}"
  current_key_id = "a"
}`;
  const lost = peer.seal().replace("{", "{\n  priority = 1");
  const from = new Map(cluster.nodes.map((node) => [node, node.output.length]));
  for (const node of cluster.nodes) {
    node.configure(`${lost}\n${added("priority = 2")}`);
    node.signal("SIGHUP");
  }
  const leader = await cluster.leader();
  await leader.printed(/wrapped the root key with the seal's latest key/, from.get(leader));
  for (const node of cluster.nodes) {
    await until(`${node.name} knows of the new copy`, async () => {
      const status = (await node.client.get("/v1/sys/seal-backend-status")).expect(200).json;
      return status.fully_wrapped || undefined;
    });
  }
  for (const node of cluster.nodes) {
    node.configure(added(""));
    node.signal("SIGHUP");
    await node.printed(/the seals were changed: seals=static/, from.get(node));
  }
  await leader.restart("SIGKILL");
  await cluster.whole();
  assert.equal((await cluster.root(leader).get("/v1/kv/a")).expect(200).data.n, 1);
});

// The peer loses its key under a running node. peer-loss.test.ts has the other accidents, and runs nightly.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";

test("a node wraps the root key with an emptied peer's new key, keeps the earlier copy, and restarts", async () => {
  await using peer = await UnsealPeer.start(1);
  await using cluster = await startCluster({ nodes: 1, seal: { hcl: peer.seal() } });
  const node = cluster.node(0);
  await peer.empty();
  // SIGHUP spares the wait for the next health check.
  node.signal("SIGHUP");
  await node.printed(/wrapped the root key with the seal's latest key/);
  await node.end("SIGKILL");
  await node.start();
  await cluster.whole();
  const { seals } = (await cluster.root(node).get("/v1/sys/seal-replaced-keys")).expect(200).data;
  assert.equal(seals.length, 1);
});

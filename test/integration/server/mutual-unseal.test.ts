// Two clusters that unseal each other: after both were down they come back, since one of them has a second seal.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";

const STATIC = `seal "static" {
  priority       = 2
  current_key    = "${"5c".repeat(32)}"
  current_key_id = "a"
}`;

/** @returns HCL of a seal by a new transit key of the cluster */
async function guardedBy(cluster: TestCluster): Promise<string> {
  const node = cluster.node(0);
  const root = cluster.root(node);
  (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
  (await root.put("/v1/transit/keys/autounseal", {})).expect(200, 204);
  const made = (await root.put("/v1/auth/token/create-orphan", { period: "24h" })).expect(200).json;
  return `seal "transit" {
  priority = 1
  address  = "${node.address}"
  key_name = "autounseal"
  token    = "${made.auth.client_token}"
}`;
}

test("both are killed, and both serve again without a hand", async () => {
  await using first = await startCluster({ nodes: 1, seal: { hcl: STATIC } });
  await using second = await startCluster({ nodes: 1, seal: { hcl: await guardedBy(first) } });
  const [one, two] = [first.node(0), second.node(0)];
  one.configure(`${await guardedBy(second)}\n${STATIC}`);
  one.signal("SIGHUP");
  await one.printed(/wrapped the root key with the seal's latest key: seal=multiseal/);

  await Promise.all([one, two].map((node) => node.end("SIGKILL")));
  await two.start();
  await two.printed(/cannot unseal automatically; will retry/);
  await one.start();
  await first.whole();
  await second.whole();
  assert.equal((await one.client.get("/v1/sys/seal-status")).json.type, "multiseal");
});

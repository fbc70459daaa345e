// A DR failover before any leader has proved the members under a restored keyring.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startCluster, unseal } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const SNAPSHOT = "/v1/sys/storage/raft/snapshot";

async function anotherCluster() {
  await using other = await startCluster({ nodes: 1, seal: "shamir" });
  const { bytes } = (await other.root(other.node(0)).get(SNAPSHOT)).expect(200);
  return { snapshot: bytes, keys: other.keys, rootToken: other.rootToken };
}

test("a secondary fails over if the primary is lost right after a restore of another cluster's snapshot", async () => {
  const { snapshot, ...credentials } = await anotherCluster();
  const storageOf = (name: string): string => `site = "${name === "node1" ? "geneva" : "zurich"}"`;
  await using cluster = await startCluster({ nodes: 3, voters: 1, seal: "shamir", storageOf });
  const [primary, secondary] = [cluster.node(0), cluster.nodes.slice(1)];
  // The restore seals every node, so the primary cannot prove the members.
  (await cluster.root(primary).send({ method: "POST", path: `${SNAPSHOT}-force`, body: snapshot })).expect(
    204,
  );
  for (const { client } of secondary)
    await until("the restore seals it", async () => (await client.get("/v1/sys/health")).expect(503));
  await primary.end("SIGKILL");
  Object.assign(cluster, credentials);
  for (const node of secondary) await unseal(cluster, node);

  const client = cluster.root(cluster.node(2));
  const { nodes } = (await client.get("/v1/sys/site/take-over")).expect(200).data;
  assert.equal(nodes.length, 2);
  await until("it fails over", async () => (await client.put("/v1/sys/site/take-over", {})).expect(200));
  await writeUntilTaken(client, "/v1/sys/mounts/kv", { type: "kv" });
});

test("an old primary stops after it missed a failover, another cluster's snapshot and a second failover", async () => {
  const { snapshot, ...credentials } = await anotherCluster();
  const storageOf = (name: string): string => `site = "site-of-${name}"`;
  await using cluster = await startCluster({ nodes: 3, voters: 1, seal: "shamir", storageOf });
  const [first, second, third] = [cluster.node(0), cluster.node(1), cluster.node(2)];
  const { keys } = cluster;
  const failOver = async (node: typeof first, mount: string): Promise<void> => {
    const client = cluster.root(node);
    await until("it fails over", async () => (await client.put("/v1/sys/site/take-over", {})).expect(200));
    await writeUntilTaken(client, `/v1/sys/mounts/${mount}`, { type: "kv" });
  };
  await first.end("SIGKILL");
  await failOver(second, "a");
  await until("the third site follows", async () => (await cluster.root(third).get("/v1/a/x")).expect(404));
  (await cluster.root(second).send({ method: "POST", path: `${SNAPSHOT}-force`, body: snapshot })).expect(
    204,
  );
  await until("the restore seals it", async () => (await third.client.get("/v1/sys/health")).expect(503));
  await second.end("SIGKILL");
  Object.assign(cluster, credentials);
  await unseal(cluster, third);
  await failOver(third, "b");

  Object.assign(cluster, { keys });
  await first.restart();
  await unseal(cluster, first);
  await until("the old primary stops", () =>
    first.output.includes("another site has failed over: this node stops"),
  );
  assert.notEqual((await first.client.get("/v1/sys/health")).status, 200);
});

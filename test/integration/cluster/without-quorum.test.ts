// A cluster that names its hosts and zones, and keeps serving reads after it has lost its quorum.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const LIMIT_SECONDS = 15;
const ZONES: Record<string, string> = { node1: "east", node2: "east", node3: "west" };
const HEALTH = "/v1/sys/health?standbyok=true";

const cluster = await startCluster({
  nodes: 3,
  config: `stale_reads = "${LIMIT_SECONDS}s"`,
  storageOf: (name) => `autopilot_redundancy_zone = "${ZONES[name]}"`,
  envOf: (name) => ({ VAULT_RAFT_HOST: `host-of-${name}`, VAULT_RAFT_ZONE: "" }),
});
after(() => cluster[Symbol.asyncDispose]());

test("autopilot and the metrics name the zone that holds the quorum", async () => {
  const root = cluster.root(cluster.node(1));
  const { quorum_risks, servers } = (await root.get("/v1/sys/storage/raft/autopilot/state")).expect(200).data;
  assert.deepEqual(quorum_risks, [{ kind: "zone", name: "east", voters: ["node1", "node2"] }]);
  assert.deepEqual([servers.node3.host, servers.node3.redundancy_zone], ["host-of-node3", "west"]);
  const { text } = (await root.get("/v1/sys/metrics?format=prometheus")).expect(200);
  assert.match(text, /^coffer_quorum_risk_voters\{kind="zone",name="east"\} 2$/m);
});

test("any node reports the figures of all", async () => {
  const nodes = await until("all figures", async () => {
    const { data } = (await cluster.root(cluster.node(1)).get("/v1/sys/metrics?nodes=true")).expect(200);
    return (
      Object.values<{ stored_bytes: number }>(data.nodes).every(({ stored_bytes }) => stored_bytes > 0) &&
      data.nodes
    );
  });
  assert.deepEqual(Object.keys(nodes), ["node1", "node2", "node3"]);
});

test("the last voter serves reads until the limit, and nothing else", async () => {
  const leader = await cluster.leader();
  const root = cluster.root(leader);
  await writeUntilTaken(root, "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(root, "/v1/kv/app", { password: "first" });
  await writeUntilTaken(root, "/v1/sys/mounts/transit", { type: "transit" });
  const { ciphertext } = (await root.put("/v1/transit/encrypt/seal", { plaintext: "YQ==" })).expect(200).data;
  const { auth } = (await root.put("/v1/auth/token/create", { ttl: "3s" })).expect(200).json;
  await Promise.all((await cluster.followers()).map((node) => node.end("SIGKILL")));

  await until("the end of the leadership", async () => !(await root.get("/v1/sys/leader")).json.is_self);
  (await root.get(HEALTH)).expect(200);
  const read = (await root.get("/v1/kv/app")).expect(200);
  assert.equal(read.data.password, "first");
  assert.ok(Number(read.headers.age) >= 5);
  assert.equal(
    (await root.put("/v1/transit/decrypt/seal", { ciphertext })).expect(200).data.plaintext,
    "YQ==",
  );
  const newer = { ciphertext: ciphertext.replace(":v1:", ":v2:") };
  assert.ok(Number((await root.put("/v1/transit/decrypt/seal", newer)).expect(400).headers.age) >= 5);
  assert.match((await root.put("/v1/kv/app", { password: "second" })).expect(503).text, /serves only reads/);
  (await leader.as(auth.client_token).get("/v1/kv/app")).expect(503);
  const { text } = await root.get("/v1/sys/metrics?format=prometheus");
  assert.equal(text.match(/^coffer_member_connected\{node_id="node\d"\} 0$/gm)?.length, 2);
  assert.match(text, /^coffer_stale_reads_total\{outcome="served"\} 2$/m);
  await leader.printed(/serving stale reads/);

  await until("the limit", async () => (await root.get(HEALTH)).status === 474, 2000 * LIMIT_SECONDS);
});

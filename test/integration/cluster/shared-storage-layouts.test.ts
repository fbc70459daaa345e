// External storage with nodes that share a node ID or have no cluster port.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { FEATURE_LEVEL } from "#lib/base/feature-levels.ts";
import { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const skip = postgresqlMissing() || (process.platform !== "linux" && "needs several loopback addresses");
const SEAL = `seal "static" {
  current_key_id = "one"
  current_key    = "${"ab".repeat(32)}"
}`;

function storageIn({ port }: Postgresql): string {
  return `storage "postgresql" { connection_url = "postgres://postgres:root-pw@127.0.0.1:${port}/postgres" }`;
}

async function startNode(
  cluster: TestCluster,
  { host, ...options }: { host: string; port: number; config: string; sharedStorage: string },
): Promise<ClusterNode> {
  const place = { host, enter: [] };
  const node = new ClusterNode({ ...options, name: host, folder: cluster.folder, storage: "", place });
  cluster.nodes.push(node);
  await node.start();
  return node;
}

test("nodes with the same ID stay members, and a restarted one replaces itself", { skip }, async () => {
  await using database = await Postgresql.start();
  const sharedStorage = storageIn(database);
  await using cluster = await startCluster({ nodes: 1, sharedStorage, seal: { hcl: SEAL } });
  const leader = cluster.node(0);
  const port = Number(new URL(leader.address).port);
  const start = (host: string) => startNode(cluster, { host, port, config: SEAL, sharedStorage });
  const hosts = async () =>
    (await cluster.servers(leader)).map(({ address }) => address.split(":")[0]).sort();
  const second = await start("127.0.0.2");
  await until("two members", async () => (await hosts()).length === 2);
  await delay(6000);
  assert.deepEqual(await hosts(), ["127.0.0.1", "127.0.0.2"]);
  assert.equal(cluster.output.match(/a node has joined the cluster/g)?.length, 1);

  const root = cluster.root(leader);
  const read = async (path: string) => JSON.parse((await root.get(`/v1/sys/${path}`)).text).data;
  const names = Object.keys((await read("storage/raft/autopilot/state")).servers).sort();
  assert.deepEqual(
    names.map((name) => name.split("@")[1]),
    [`127.0.0.1:${port + 1}`, `127.0.0.2:${port + 1}`],
  );
  await root.put("/v1/sys/verification", {});
  await until("both reports", async () => Object.keys((await read("verification")).nodes).length === 2);

  await second.end("SIGKILL");
  await start("127.0.0.3");
  await until("the replacement", async () => (await hosts()).join() === "127.0.0.1,127.0.0.3", 20_000);
});

test("with disable_clustering, a standby redirects to the leader and takes over", { skip }, async () => {
  await using database = await Postgresql.start();
  const sharedStorage = storageIn(database);
  const config = `${SEAL}\ndisable_clustering = true`;
  await using cluster = await startCluster({ nodes: 1, sharedStorage, seal: { hcl: config } });
  const redirects = async (from: ClusterNode, to: ClusterNode): Promise<void> => {
    await until("a healthy standby", async () => (await from.client.get("/v1/sys/health")).status === 429);
    const [client, path] = [cluster.root(from), "/v1/cubbyhole/a"];
    for (const { status, headers } of [await client.get(path), await client.put(path, { a: 1 })])
      assert.deepEqual([status, headers.location], [307, to.address + path]);
  };
  const leads = (node: ClusterNode) =>
    until("the handover", async () => (await node.client.get("/v1/sys/health")).status === 200);
  const first = cluster.node(0);
  const second = await startNode(cluster, {
    host: "127.0.0.2",
    port: await freePort(),
    config,
    sharedStorage,
  });
  await redirects(second, first);

  await first.end("SIGTERM");
  await cluster.leader();
  await first.start();
  await redirects(first, second);

  await until("two members", async () => (await cluster.servers(second)).length === 2);
  const root = cluster.root(second);
  const { servers } = (await root.get("/v1/sys/storage/raft/autopilot/state")).json.data;
  assert.deepEqual(
    Object.values<{ feature_level?: number }>(servers).map((server) => server.feature_level),
    [FEATURE_LEVEL, FEATURE_LEVEL],
  );

  const listens = (node: ClusterNode) =>
    node.output.match(/KMIP listener (?:started|closed)/g)?.at(-1) === "KMIP listener started";
  (await root.put("/v1/sys/mounts/kmip", { type: "kmip" })).expect(204);
  (await root.put("/v1/kmip/config", { listen_addrs: `127.0.0.1:${await freePort()}` })).expect(204);
  await until("the leader's KMIP listener", () => listens(second));
  await root.put("/v1/sys/step-down", {});
  await leads(first);
  await redirects(second, first);
  await until("KMIP only on the new leader", () => listens(first) && !listens(second));
  await cluster.root(first).put("/v1/sys/seal", {});
  await leads(second);
});

test("with disable_clustering, remove-peer removes a stopped member", { skip }, async () => {
  await using database = await Postgresql.start();
  const sharedStorage = storageIn(database);
  const config = `${SEAL}\ndisable_clustering = true`;
  await using cluster = await startCluster({ nodes: 1, sharedStorage, seal: { hcl: config } });
  const leader = cluster.node(0);
  const port = Number(new URL(leader.address).port);
  const start = (host: string) => startNode(cluster, { host, port, config, sharedStorage });
  await start("127.0.0.2");
  const stopped = await start("127.0.0.3");
  await until("three members", async () => (await cluster.servers(leader)).length === 3);
  await stopped.end("SIGKILL");
  const root = cluster.root(leader);
  const { servers } = (await root.get("/v1/sys/storage/raft/autopilot/state")).json.data;
  const server_id = Object.keys(servers).find((name) => name.includes("127.0.0.3"));
  (await root.put("/v1/sys/storage/raft/remove-peer", { server_id })).expect(204);
  await until("two members", async () => (await cluster.servers(leader)).length === 2);
});

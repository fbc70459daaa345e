// The ways into a cluster and what becomes of those who took them: through a load balancer, by a search for pods, with a
// name from the environment, without a vote.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import type { TLSSocket } from "node:tls";
import { openCredentials } from "#cluster/membership/network/node-credentials.ts";
import { dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { LoadBalancer } from "#test/cluster/load-balancer.ts";
import { retryJoin, startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { FakeKubernetesApi } from "#test/fakes/fake-kubernetes-api.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 2 });
const kubernetes = await FakeKubernetesApi.start();
const portOf = (node: ClusterNode): number => Number(new URL(node.address).port);
const balancer = await LoadBalancer.before(cluster.nodes.map(portOf));
after(async () => {
  await cluster[Symbol.asyncDispose]();
  await balancer[Symbol.asyncDispose]();
  await kubernetes[Symbol.asyncDispose]();
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

async function voteOf(name: string): Promise<boolean | undefined> {
  const servers = await cluster.servers(await cluster.leader());
  return servers.find(({ node_id: nodeId }) => nodeId === name)?.voter;
}

async function change(what: "promote" | "demote", name: string) {
  return cluster.root(await cluster.leader()).put(`/v1/sys/storage/raft/${what}`, { server_id: name });
}

test("a node joins by command, through a load balancer, with name and folder of the environment", async () => {
  const folder = join(cluster.folder, "elsewhere");
  const env = { VAULT_RAFT_NODE_ID: "named-outside", VAULT_RAFT_PATH: folder };
  const node = await cluster.add({ storage: "", env });
  await node.start();
  const command = `operator raft join -non-voter -address=${node.address} http://127.0.0.1:${balancer.port}`;
  const { code, stdout, stderr } = await runCommand(command);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /Joined +true/);
  await until(
    "it is a member",
    async () => (await voteOf("named-outside")) !== undefined || undefined,
    30_000,
  );
  assert.equal(balancer.served.size, 1, "the challenge and the answer share a connection");
  assert.ok(existsSync(join(folder, "node.json")));
  assert.ok(!existsSync(join(node.dataDirectory, "node.json")));
});

test("a non-voter serves requests, and has no vote until it is promoted", async () => {
  const node = cluster.node(2);
  await writeUntilTaken(cluster.root(node), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(node), "/v1/kv/a", { through: "a non-voter" });
  assert.equal(await voteOf("named-outside"), false);
  (await change("promote", "named-outside")).expect(204);
  await until("it has its vote", async () => (await voteOf("named-outside")) || undefined);
  (await change("demote", "named-outside")).expect(204);
  await until("it has none", async () => (await voteOf("named-outside")) === false || undefined);
  // Nothing gives it back automatically: autopilot has looked by then.
  const state = await cluster.root(await cluster.leader()).get("/v1/sys/storage/raft/autopilot/state");
  assert.deepEqual(state.expect(200).data.non_voters, ["named-outside"]);
  assert.equal((await change("promote", "nobody")).status, 400);
  assert.equal((await change("demote", (await cluster.leader()).name)).status, 400);
});

test("auto_join finds the pods that run and are ready, dead addresses are passed over; a vote comes after the stabilisation time", async () => {
  const leader = await cluster.leader();
  (await change("promote", "named-outside")).expect(204);
  const settings = { server_stabilization_time: "5s" };
  (await cluster.root(leader).put("/v1/sys/storage/raft/autopilot/configuration", settings)).expect(200, 204);
  const ready = (status: string) => [{ type: "Ready", status }];
  kubernetes.neighbours.push(
    { label: "app=other", status: { phase: "Running", podIP: "127.0.0.9" } },
    { label: "app=coffer", status: { phase: "Pending" } },
    { label: "app=coffer", status: { phase: "Running", podIP: "127.0.0.9", conditions: ready("False") } },
    { label: "app=coffer", status: { phase: "Running", podIP: "127.0.0.1", conditions: ready("True") } },
  );
  const search = `provider=k8s namespace=vault label_selector=\\"app=coffer\\" service_account=${kubernetes.folder}`;
  const node = await cluster.add({
    storage: `${retryJoin(await freePort())}
  retry_join {
    auto_join        = "${search}"
    auto_join_scheme = "http"
    auto_join_port   = ${portOf(leader)}
  }`,
    env: { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: String(kubernetes.port) },
  });
  await node.start();
  await until("it is a member", async () => (await voteOf(node.name)) !== undefined || undefined, 30_000);
  const since = performance.now();
  await until("it has a vote", async () => (await voteOf(node.name)) || undefined, 30_000);
  assert.ok(performance.now() - since > 2000, "it had its vote before it was stable");
});

test("a removed member's connections are cut at once; what it tries later is rejected, and told once", async () => {
  const leader = await cluster.leader();
  const removed = cluster.node(3);
  const [own, theirs] = await Promise.all(
    [removed, leader].map((node) => openCredentials(node.dataDirectory, node.name)),
  );
  assert.ok(own && theirs);
  const dial = (port: number): Promise<TLSSocket> =>
    dialPinned(
      { host: "127.0.0.1", port, pins: [theirs.pin] },
      { credentials: own, timeoutMs: 5000, wallMs: Date.now() },
    );
  const forwarding = portOf(leader) + 2;
  const open = await Promise.all([portOf(leader) + 1, forwarding].map(dial));
  const cut = Promise.all(open.map(ended));
  assert.deepEqual(
    open.map(({ destroyed }) => destroyed),
    [false, false],
  );
  const removal = { server_id: removed.name };
  const from = leader.output.length;
  (await cluster.root(leader).put("/v1/sys/storage/raft/remove-peer", removal)).expect(204);
  await cut;
  for (let at = 0; at < 5; at++) await ended(await dial(forwarding));
  await leader.printed(/rejected a connection from another node.*does not belong to a member/, from);
  const told = leader.output.slice(from).match(/rejected a connection from another node/g);
  assert.equal(told?.length, 1, leader.output);
});

/** Much sooner than idle strangers are shown out. */
function ended(socket: TLSSocket): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error("the connection stays")), 3000);
    socket.on("error", () => {});
    socket.resume();
    socket.once("close", () => {
      clearTimeout(late);
      resolve();
    });
  });
}

test("a leader removes itself, and writes through another node go on", async () => {
  const leader = await cluster.leader();
  const [other] = await cluster.followers();
  assert.ok(other);
  const removal = { server_id: leader.name };
  (await cluster.root(leader).put("/v1/sys/storage/raft/remove-peer", removal)).expect(204);
  (await cluster.root(other).put("/v1/kv/after", { written: true })).expect(204);
  assert.equal(await voteOf(leader.name), undefined);
});

// Three nodes with default settings fill their volumes of 256 MiB, lose their leader, and recover.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { Ext4Volumes } from "#test/ext4-volumes.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const LONG_MS = 200_000;
/** Large records fill the disks sooner. */
const FILLING = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`k${at}`, "x".repeat(500)]));

test("a cluster recovers from a flood of logins", (t) =>
  onVolumes(t, async (cluster) => {
    const root = await prepare(cluster);
    const role = "/v1/auth/approle/role/loop";
    const { role_id } = (await root.get(`${role}/role-id`)).expect(200).data;
    const metadata = JSON.stringify(FILLING);
    const { secret_id } = (await root.put(`${role}/secret-id`, { metadata })).expect(200).data;
    const logIn = (client: HttpClient) => client.put("/v1/auth/approle/login", { role_id, secret_id });
    const tokens = (await flood(cluster, logIn)).map(({ json }) => json.auth.client_token as string);

    await loseLeader(cluster);
    for (const token of tokens)
      await served(cluster, (one) => one.with({ token }).get("/v1/auth/token/lookup-self"));
    const login = await served(cluster, (one) =>
      one.put("/v1/auth/userpass/login/admin", { password: "pw" }),
    );
    const admin = (send: Send) =>
      served(cluster, (one) => send(one.with({ token: login.json.auth.client_token })));
    const quota = { path: "auth/approle", role: "loop", max_leases: 100 };
    await admin((one) => one.put("/v1/sys/quotas/lease-count/loop", quota));
    await admin((one) => one.put("/v1/sys/leases/revoke-prefix/auth/approle/login", { sync: false }));
    await expectRecovery(cluster);
  }));

test("a cluster recovers from a flood of secrets", (t) =>
  onVolumes(t, async (cluster) => {
    await prepare(cluster);
    const paths: string[] = [];
    let sent = 0;
    await flood(cluster, async (client) => {
      const path = `/v1/kv/flood-${sent++}`;
      const response = await client.put(path, FILLING);
      if (response.isDone) paths.push(path);
      return response;
    });

    await loseLeader(cluster);
    for (const path of paths) {
      assert.deepEqual((await served(cluster, (one) => one.get(path))).data, FILLING);
      await served(cluster, (one) => one.delete(path));
    }
    await expectRecovery(cluster);
  }));

test("a cluster serves reads beside foreign files that take all space, and recovers without them", (t) =>
  onVolumes(t, async (cluster, volumes) => {
    await prepare(cluster);
    await until("the reserves are exhausted", () => {
      volumes.fill();
      return cluster.nodes.every(({ output }) => output.includes("reserve is exhausted"));
    });
    for (let round = 0; round < 3; round++) {
      await loseLeader(cluster);
      volumes.fill();
    }
    volumes.removeForeignFiles();
    await expectRecovery(cluster);
  }));

type Send = (client: HttpClient) => Promise<HttpResponse>;

async function onVolumes(t: TestContext, run: (cluster: TestCluster, volumes: Ext4Volumes) => Promise<void>) {
  using volumes = new Ext4Volumes(["node1", "node2", "node3"], 256);
  if (!volumes.areMounted) return t.skip("needs the right to mount");
  await using cluster = await startCluster({ nodes: 3, folder: volumes.folder });
  await run(cluster, volumes).catch((error: unknown) => {
    t.diagnostic(cluster.output);
    throw error;
  });
}

async function prepare(cluster: TestCluster): Promise<HttpClient> {
  const policy = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
  for (const [path, body] of Object.entries({
    "sys/mounts/kv": { type: "kv" },
    "kv/kept": { value: "kept" },
    "sys/policies/acl/admin": { policy },
    "sys/auth/userpass": { type: "userpass" },
    "auth/userpass/users/admin": { password: "pw", token_policies: "admin" },
    "sys/auth/approle": { type: "approle" },
    "auth/approle/role/loop": {},
  }))
    await served(cluster, (one) => one.put(`/v1/${path}`, body));
  return cluster.root(await cluster.leader());
}

/** Sends until the cluster has rejected everything for ten seconds. @returns the successful responses */
async function flood(cluster: TestCluster, send: Send): Promise<HttpResponse[]> {
  const accepted: HttpResponse[] = [];
  let acceptedAtMs = performance.now();
  const isFull = async (): Promise<boolean> => {
    for (const client = cluster.root(await cluster.leader()); ;) {
      const response = await send(client);
      if (!response.isDone) return response.status === 423 && performance.now() - acceptedAtMs > 10_000;
      accepted.push(response);
      acceptedAtMs = performance.now();
    }
  };
  await Promise.all(Array.from({ length: 8 }, () => until("the disks are full", isFull, LONG_MS)));
  return accepted;
}

/** Reads must work without the leader, and on every node after its return. */
async function loseLeader(cluster: TestCluster): Promise<void> {
  assert.equal(cluster.running.length, 3);
  const leader = await cluster.leader();
  await leader.end("SIGKILL");
  await until("a read without the leader", async () => {
    const response = await cluster.root(await cluster.leader()).get("/v1/kv/kept");
    return response.status === 200;
  });
  await leader.start();
  for (const node of cluster.nodes)
    await until(`a read on ${node.name}`, async () => (await cluster.root(node).get("/v1/kv/kept")).isDone);
}

async function expectRecovery(cluster: TestCluster): Promise<void> {
  await served(cluster, (one) => one.put("/v1/kv/later", FILLING));
  for (const node of cluster.nodes) {
    const metrics = async () => (await cluster.root(node).get("/v1/sys/metrics?format=prometheus")).text;
    await until(
      `${node.name} has space`,
      async () => /^coffer_storage_full 0$/m.test(await metrics()),
      LONG_MS,
    );
    await until(
      `${node.name} has caught up`,
      async () => (await cluster.root(node).get("/v1/kv/later")).isDone,
    );
  }
  assert.equal((await served(cluster, (one) => one.get("/v1/kv/kept"))).data.value, "kept");
}

/** Repeats a request that is safe to repeat, since the leader changes with the disks' room. */
function served(cluster: TestCluster, send: Send): Promise<HttpResponse> {
  return until(
    "a request is served",
    async () => {
      const response = await send(cluster.root(cluster.node(0)));
      assert.ok(response.isDone, response.text);
      return response;
    },
    LONG_MS,
  );
}

// Clients work through any node, and survive the loss of the leader.
import assert from "node:assert/strict";
import { type ClusterUnderTest, clusterTest } from "#test/cluster/cluster-test.ts";

const CLIENTS = 8;

async function prepare(cluster: ClusterUnderTest): Promise<{ leader: string; standbys: [string, string] }> {
  const leader = await cluster.leader();
  const body = { type: "kv", options: { version: "2" } };
  (await cluster.send(leader, { method: "PUT", path: "sys/mounts/secret", body })).expect(204);
  return { leader, standbys: cluster.nodes.filter((node) => node !== leader) as [string, string] };
}

/** Each client writes a secret of its own, once before the incident and until it has written twice after it. */
async function writeThrough(
  cluster: ClusterUnderTest,
  nodes: readonly string[],
  incident: () => Promise<unknown>,
) {
  let isOver = false;
  const write = async (client: number, version: number): Promise<void> => {
    const [node, path] = [nodes[client % nodes.length] as string, `secret/data/${client}`];
    const written = await cluster.send(node, { method: "PUT", path, body: { data: { version } } });
    assert.equal(written.expect(200).data.version, version, "a write was lost or repeated");
    assert.equal((await cluster.send(node, { method: "GET", path })).expect(200).data.data.version, version);
  };
  const clients = Array.from({ length: CLIENTS }, (_, client) => client);
  await Promise.all(clients.map((client) => write(client, 1)));
  const writing = clients.map(async (client) => {
    for (let version = 2, left = 2; left > 0; left -= Number(isOver)) await write(client, version++);
  });
  const end = (): void => {
    isOver = true;
  };
  await Promise.all([...writing, incident().finally(end)]);
}

clusterTest(
  "a standby returns the leader's results, and redirects a client that wants no forwarding",
  async (cluster) => {
    const { leader, standbys } = await prepare(cluster);
    const path = "secret/data/a";
    for (const writer of cluster.nodes) {
      (await cluster.send(writer, { method: "PUT", path, body: { data: { writer } } })).expect(200);
      for (const reader of cluster.nodes)
        assert.equal(
          (await cluster.send(reader, { method: "GET", path })).expect(200).data.data.writer,
          writer,
        );
      const { json } = await cluster.send(writer, { method: "GET", path: "sys/leader" });
      assert.deepEqual([json.leader_address, json.is_self], [cluster.apiAddress(leader), writer === leader]);
      (await cluster.send(writer, { method: "GET", path: "sys/health" })).expect(
        writer === leader ? 200 : 429,
      );
    }
    const get = (request: object) => cluster.send(standbys[0], { method: "GET", path, ...request });
    for (const token of ["", "hvs.wrong"]) (await get({ token })).expect(403);
    (await get({ path: "nowhere/a" })).expect(404);
    const redirect = await get({
      path: `${path}?version=1`,
      headers: { "X-Vault-No-Request-Forwarding": "true" },
    });
    assert.equal(redirect.expect(307).headers.location, `${cluster.apiAddress(leader)}/v1/${path}?version=1`);
  },
);

clusterTest("a standby applies CORS settings as soon as their change is acknowledged", async (cluster) => {
  const { leader, standbys } = await prepare(cluster);
  for (let round = 0; round < 20; round++) {
    const origin = `https://app-${round}.example`;
    await cluster.send(leader, { method: "PUT", path: "sys/config/cors", body: { allowed_origins: origin } });
    const { headers } = await cluster.send(standbys[0], {
      method: "GET",
      path: "sys/seal-status",
      headers: { origin },
    });
    assert.equal(headers["access-control-allow-origin"], origin);
  }
});

for (const incident of ["kill", "stop"] as const)
  clusterTest(
    `a ${incident} of the leader fails no request at a standby, and repeats no write`,
    async (cluster) => {
      const { leader, standbys } = await prepare(cluster);
      await writeThrough(cluster, standbys, () => cluster[incident](leader));
      await cluster.start(leader);
      const read = (node: string) => cluster.send(node, { method: "GET", path: "secret/data/0" });
      assert.deepEqual((await read(leader)).expect(200).data, (await read(standbys[0])).data);
    },
  );

clusterTest("a frozen leader fails no request at a standby, and repeats no write", async (cluster) => {
  const { leader, standbys } = await prepare(cluster);
  await writeThrough(cluster, standbys, () => cluster.freeze(leader, 1500));
});

clusterTest("a leader that steps down fails no request, not even of its own clients", async (cluster) => {
  const { leader } = await prepare(cluster);
  await writeThrough(cluster, cluster.nodes, async () => {
    (await cluster.send(leader, { method: "PUT", path: "sys/step-down" })).expect(204);
    while ((await cluster.send(leader, { method: "GET", path: "sys/leader" })).json.is_self);
  });
  assert.notEqual(await cluster.leader(), leader);
});

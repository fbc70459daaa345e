// The one container test that CI runs. It needs no image but Coffer's, and no Compose.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Network, Wait } from "testcontainers";
import { assertFailover } from "#test/cluster/assert-failover.ts";
import { CofferContainer, engineClient } from "#test/containers/coffer-container.ts";
import { HttpClient } from "#test/http-client/http-client.ts";

const NODES = ["node1", "node2", "node3"];
const PORT = 8200;
const START_MS = 150_000;
const PEER_TOKEN = "peer-root";

function configOf(name: string): string {
  const joins = NODES.map((node) => ({ leader_api_addr: `http://${node}:${PORT}` }));
  return JSON.stringify({
    storage: { raft: { path: "/vault/data", node_id: name, retry_join: joins } },
    listener: { tcp: { address: `0.0.0.0:${PORT}`, tls_disable: true } },
    seal: {
      transit: {
        address: `http://peer:${PORT}`,
        token: PEER_TOKEN,
        mount_path: "transit",
        key_name: "unseal",
      },
    },
    api_addr: `http://${name}:${PORT}`,
    cluster_addr: `https://${name}:${PORT + 1}`,
    request_threads: 1,
  });
}

test("three containers unseal with a peer's transit engine, and survive a killed leader", async (t) => {
  await using cleanup = new AsyncDisposableStack();
  const network = cleanup.use(await new Network().start());
  const logs: string[] = [];
  t.after(() => t.passed || console.error(logs.join("")));
  const start = async (name: string, container: CofferContainer, readyPath: string) => {
    const started = await container
      .withNetwork(network)
      .withNetworkAliases(name)
      .withLoopbackPort(PORT)
      .withLogConsumer((lines) => lines.on("data", (line) => logs.push(`${name}: ${line}`)))
      .withWaitStrategy(Wait.forHttp(readyPath, PORT))
      .withStartupTimeout(START_MS)
      .start();
    const handle = (await engineClient()).getContainer(started.getId());
    cleanup.defer(() => handle.remove({ force: true, v: true }));
    const client = new HttpClient({ address: `http://${started.getHost()}:${started.getMappedPort(PORT)}` });
    return { client, kill: () => handle.kill() };
  };

  const devServer = new CofferContainer().withEnvironment({ VAULT_DEV_ROOT_TOKEN_ID: PEER_TOKEN });
  const peer = (await start("peer", devServer, "/v1/sys/health")).client.with({ token: PEER_TOKEN });
  (await peer.put("/v1/sys/mounts/transit", { type: "transit" })).expect(200, 204);
  (await peer.put("/v1/transit/keys/unseal", {})).expect(200, 204);

  const nodes = await Array.fromAsync(NODES, (name) => {
    const server = new CofferContainer().withEnvironment({ VAULT_LOCAL_CONFIG: configOf(name) });
    return start(name, server.withCommand(["server"]), "/v1/sys/seal-status");
  });
  const { client } = nodes[0] ?? assert.fail();
  const init = await client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  const token = init.expect(200).json.root_token;
  assert.equal((await client.get("/v1/sys/seal-status")).json.type, "transit");
  await assertFailover(nodes.map(({ client, kill }) => ({ root: client.with({ token }), kill })));
});

// A node whose root key another cluster guards: when it starts, and while its credentials end. Three nodes do more of it in
// test/integration/cluster/auto-unseal.test.ts.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { START_WAIT_MS } from "#apps/server/main/node-seal.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

const peer = await UnsealPeer.start();
after(() => peer[Symbol.asyncDispose]());

async function gauge(root: HttpClient, name: string): Promise<number | undefined> {
  const metrics = await root.get("/v1/sys/metrics?format=prometheus");
  const line = new RegExp(`^${name}(?:\\{[^}]*\\})? (\\S+)$`, "m").exec(metrics.expect(200).text);
  return line ? Number(line[1]) : undefined;
}

test("clients do not meet a node that is about to unseal itself, unless its peer is sealed", async () => {
  await using cluster = await startCluster({ nodes: 1, seal: { hcl: peer.seal() } });
  const node = cluster.node(0);
  await node.end("SIGKILL");
  const startedMs = performance.now();
  const starting = node.start();
  const first = await until("it answers", () =>
    node.client.get("/v1/sys/seal-status").catch(() => undefined),
  );
  // On a starved machine, the first attempt can take longer than the node waits for it.
  assert.ok(!first.json.sealed || performance.now() - startedMs > START_WAIT_MS, "it listened while sealed");
  await starting;

  (await peer.root.put("/v1/sys/seal")).expect(204);
  await node.restart();
  await node.printed(/cannot unseal automatically; will retry.*Vault is sealed/);
  assert.equal((await node.client.get("/v1/sys/seal-status")).expect(200).json.sealed, true);
  await peer.node.restart();
  await node.printed(/the node was unsealed automatically/);
  await cluster.whole();
});

test("an expired token is replaced in its file, without a restart or signal", async () => {
  const tokenFile = join(peer.cluster.folder, "ending-token");
  const write = (token: string) => writeFileSync(tokenFile, token, { mode: 0o600 });
  const first = await peer.makeToken({ ttl: "1h" });
  write(first);
  const hcl = peer.seal({ login: `token_file = "${tokenFile}"` });
  await using cluster = await startCluster({ nodes: 1, seal: { hcl } });
  const node = cluster.node(0);
  const root = cluster.root(node);
  await peer.revoke(first);
  node.signal("SIGHUP");
  await node.printed(/the seal is not available.*permission denied/);
  assert.equal(await gauge(root, "coffer_seal_healthy"), 0);
  const backend = (await node.client.get("/v1/sys/seal-backend-status")).expect(200).json;
  assert.deepEqual([backend.healthy, backend.backends[0].healthy], [false, false]);
  assert.ok(Math.abs(Date.parse(backend.unhealthy_since) - Date.now()) < 60_000, backend.unhealthy_since);
  await node.restart();
  await node.printed(/cannot unseal automatically; will retry.*permission denied/);
  write(await peer.makeToken({ ttl: "2h" }));
  await node.printed(/was unsealed automatically/);
  await cluster.whole();
  const ttl = await until("the token's life is shown", () => gauge(root, "coffer_seal_token_ttl_seconds"));
  assert.ok(ttl > 7000 && ttl <= 7200, String(ttl));
  assert.equal(await gauge(root, "coffer_seal_healthy"), 1);
});

test("a seal of the environment alone", async () => {
  const token = await peer.makeToken();
  await using cluster = await startCluster({
    nodes: 1,
    seal: { hcl: peer.seal({ login: 'token = "overridden"' }) },
    envOf: () => ({ VAULT_TRANSIT_SEAL_TOKEN: token }),
  });
  await cluster.node(0).restart();
  await cluster.whole();
});

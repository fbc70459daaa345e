// What the broker's proxy asks of three nodes whose leader is killed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Use } from "#apps/broker/cluster/broker-cluster.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";

const REAL = "ghp_onlyTheClusterKnowsThisToken00000000";
const REQUESTS = 80;
const AT_ONCE = 4;

test("every request of a program gets its credential, whoever leads", async () => {
  await using cluster = await startCluster({ nodes: 3 });
  const leader = await cluster.leader();
  const [follower = leader] = await cluster.followers();
  const root = cluster.root(follower);
  await writeUntilTaken(root, "/v1/sys/mounts/keys", { type: "kv" });
  await writeUntilTaken(root, "/v1/sys/mounts/broker", { type: "broker" });
  await writeUntilTaken(root, "/v1/keys/github", { token: REAL });
  await writeUntilTaken(root, "/v1/broker/services/github", { template: "github", source: "keys/github" });
  const policy = 'path "broker/use/github" { capabilities = ["update"] }';
  await writeUntilTaken(root, "/v1/sys/policies/acl/program", { policy });
  const made = await root.put("/v1/auth/token/create", { policies: ["program"] });

  const token = Secret.ofText(cluster.rootToken);
  using client = new VaultClient({ address: follower.address, token, retries: 5 });
  const broker = new VaultCluster({ client: () => client, mount: "broker" });
  const program = { token: made.expect(200).json.auth.client_token, address: "127.0.0.1" };
  let begun = 0;
  const ask = async (): Promise<void> => {
    while (begun < REQUESTS) {
      const path = `/repos/${begun++}`;
      if (begun === REQUESTS / 4) void leader.end("SIGKILL");
      const { accessor, services } = await broker.session(program);
      const [service] = services;
      assert.ok(service);
      const use: Use = { program, accessor, service, host: "api.github.com", method: "GET", path };
      assert.equal(await broker.credential(use, new AbortController().signal), REAL);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, ask));
  assert.notEqual(await cluster.leader(), leader);
});

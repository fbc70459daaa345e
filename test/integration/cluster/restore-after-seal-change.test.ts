// A snapshot that predates a seal change has the cluster's root key, wrapped by a seal that may be gone.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { encodeHex } from "#lib/base/bytes.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { startCluster, unseal } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const KEYS = { old: encodeHex(secureRandom.bytes(32)), new: encodeHex(secureRandom.bytes(32)) };

function seal(id: keyof typeof KEYS, more = ""): string {
  return `seal "static" {\ncurrent_key_id = "${id}"\ncurrent_key = "${KEYS[id]}"\n${more}\n}`;
}

/** A single node, and a snapshot under its first seal. */
async function withSnapshot(t: TestContext, first: "shamir" | { hcl: string }) {
  const cluster = await startCluster({ nodes: 1, seal: first });
  t.after(() => cluster[Symbol.asyncDispose]());
  const node = cluster.node(0);
  const url = `${node.address}/v1/sys/storage/raft/snapshot`;
  const headers = { "X-Vault-Token": cluster.rootToken };
  const body = await (await fetch(url, { headers })).bytes();
  const serves = () => writeUntilTaken(cluster.root(node), "/v1/cubbyhole/a", { written: true });
  const restore = async (suffix = "") => {
    await serves();
    return await fetch(url + suffix, { method: "POST", headers, body });
  };
  const restartWith = async (config: string) => {
    node.configure(config);
    await node.restart();
  };
  const status = async () => (await node.client.get("/v1/sys/seal-status")).json;
  const migrate = async (config: string, type: string, keys = cluster.keys) => {
    await restartWith(config);
    for (const key of keys) (await node.client.put("/v1/sys/unseal", { key, migrate: true })).expect(200);
    await serves();
    await until("the migration is complete", async () => {
      const { type: current, migration } = await status();
      return (current === type && !migration) || undefined;
    });
  };
  return { cluster, node, serves, restore, restartWith, migrate };
}

test("a restore keeps the seal's new key", async (t) => {
  const { node, serves, restore, restartWith } = await withSnapshot(t, { hcl: seal("old") });
  await restartWith(seal("new", `previous_key_id = "old"\nprevious_key = "${KEYS.old}"`));
  await node.printed(/wrapped the root key with the seal's latest key/);
  assert.equal((await restore()).status, 204);
  await restartWith(seal("new"));
  await serves();
});

test("a restore keeps the Shamir seal after a migration to it", async (t) => {
  const { cluster, node, serves, restore, restartWith, migrate } = await withSnapshot(t, {
    hcl: seal("old"),
  });
  await migrate(seal("old", 'disabled = "true"'), "shamir");
  assert.equal((await restore()).status, 204);
  await restartWith("");
  await unseal(cluster, node);
  await serves();
});

test("a Shamir snapshot needs force and another migration after a migration to auto-unseal", async (t) => {
  const { serves, restore, restartWith, migrate } = await withSnapshot(t, "shamir");
  await migrate(seal("new"), "static");
  assert.match(await (await restore()).text(), /repeat the seal migration/);
  assert.equal((await restore("-force")).status, 204);
  await migrate(seal("new"), "static");
  await restartWith(seal("new"));
  await serves();
});

test("a restore keeps the unseal keys that were rekeyed between two migrations", async (t) => {
  const { cluster, node, serves, restore, restartWith, migrate } = await withSnapshot(t, "shamir");
  await migrate(seal("new"), "static");
  const [root, rekey] = [cluster.root(node), "/v1/sys/rekey-recovery-key"];
  const { nonce } = (await root.put(`${rekey}/init`, { secret_shares: 1, secret_threshold: 1 })).json;
  let keys: string[] = [];
  for (const key of cluster.keys) {
    if (keys.length === 0) keys = (await root.put(`${rekey}/update`, { key, nonce })).json.keys ?? [];
  }
  await migrate(seal("new", 'disabled = "true"'), "shamir", keys);
  assert.equal((await restore()).status, 204);
  await restartWith("");
  (await node.client.put("/v1/sys/unseal", { key: keys[0] })).expect(200);
  await serves();
});

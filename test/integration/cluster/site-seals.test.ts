// A site with a KMS of its own: its nodes unseal without that of the main site, also after the root key has changed.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { configuredSeals } from "#apps/maintenance/drill/configured-seals.ts";
import { drill } from "#apps/maintenance/drill/drill.ts";
import { encodeHex } from "#lib/base/bytes.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const KEYS = { geneva: encodeHex(secureRandom.bytes(32)), zurich: encodeHex(secureRandom.bytes(32)) };

function seal(current: keyof typeof KEYS, previous?: keyof typeof KEYS): string {
  const former = previous ? `previous_key_id = "${previous}"\nprevious_key = "${KEYS[previous]}"` : "";
  return `seal "static" {\ncurrent_key_id = "${current}"\ncurrent_key = "${KEYS[current]}"\n${former}\n}`;
}

const cluster = await startNodes({
  nodes: 2,
  seal: { hcl: "" },
  storageOf: (name) => `site = "${name === "node1" ? "geneva" : "zurich"}"`,
  // To join, a node must open what the main site has sealed.
  configOf: (name) => (name === "node1" ? seal("geneva") : seal("zurich", "geneva")),
});
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});
const [main, far] = [cluster.node(0), cluster.node(1)];
const made = await main.client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
cluster.rootToken = made.expect(200).json.root_token;
const [recoveryKey = ""] = made.json.recovery_keys_base64;

async function unseals(): Promise<void> {
  await until("the far node is unsealed", async () => {
    return (await far.client.get("/v1/sys/seal-status")).json.sealed === false || undefined;
  });
}

test("once it has joined, a node needs the seal of its own site only", async () => {
  await far.printed(/stored the root key for this site's seal/);
  await far.end("SIGTERM");
  far.configure(seal("zurich"));
  await far.start();
  await unseals();
});

test("a secondary's seal opens a snapshot of the primary", async () => {
  const headers = { "X-Vault-Token": cluster.rootToken };
  const snapshot = await fetch(`${main.address}/v1/sys/storage/raft/snapshot`, { headers });
  const parent = dirname(far.configPath);
  const file = join(parent, "primary.snap");
  await writeFile(file, await snapshot.bytes());
  const sealOf = configuredSeals([far.configPath], {}).seal;
  assert.deepEqual((await drill({ file, parent, sealOf, monotonicMs: () => 0 })).damaged, []);
});

test("a secondary's seal unseals after a migration to storage without sites", async (t) => {
  const { folder } = cluster;
  const storage = `"file" { path = "${join(folder, "migrated-storage")}" }`;
  const file = join(folder, "migrate.hcl");
  await writeFile(
    file,
    `storage_source "raft" { path = "${main.dataDirectory}" }\nstorage_destination ${storage}`,
  );
  await main.end("SIGTERM");
  await runCommand(`operator migrate -config=${file}`);
  await main.start();
  const options = { name: "migrated", folder, port: await freePort(), config: seal("zurich"), storage: "" };
  const node = new ClusterNode({ ...options, sharedStorage: `storage ${storage}` });
  t.after(() => node.end("SIGKILL"));
  await node.start();
  await node.printed(/vault is unsealed/);
});

test("a changed root key reaches the site's seal, also when it was away", async () => {
  await far.end("SIGTERM");
  const root = cluster.root(main);
  const { nonce } = (await root.put("/v1/sys/rotate/root/init", {})).expect(200).data;
  const given = { key: recoveryKey, nonce };
  assert.equal((await root.put("/v1/sys/rotate/root/update", given)).expect(200).data.complete, true);
  await far.start();
  await unseals();
});

// A node whose KMS is lost permanently: recovery keys unseal it where its operators chose so, and another seal takes the
// lost one's place.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { FakeAws } from "#test/aws/fake-aws.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { runCommand } from "#test/run-command.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const CLI = join(import.meta.dirname, "../../../bin/vault");
const STATIC = `seal "static" {
  current_key    = "${"5c".repeat(32)}"
  current_key_id = "new"
}`;
/** No address of AWS itself is ever asked. */
const awsSeal = (aws: FakeAws) => `seal "awskms" {
  kms_key_id        = "alias/coffer"
  region            = "${aws.region}"
  endpoint          = "${aws.address}"
  metadata_endpoint = "off"
  access_key        = "AKIDEXAMPLE"
  secret_key        = "canary-of-the-secret-access-key"
}`;

async function vault({ address }: ServerProcess, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, VAULT_ADDR: address };
  return (await promisify(execFile)(CLI, args, { env })).stdout;
}

test("the KMS is gone: two recovery keys unseal, and from then on another seal does", async () => {
  await using aws = await FakeAws.start();
  await using server = await ServerProcess.start({ tls: false, config: awsSeal(aws) });
  const anybody = clientOf(server);
  const counts = ["-recovery-shares=3", "-recovery-threshold=2"];
  const made = JSON.parse(
    await vault(server, "operator", "init", ...counts, "-recovery-unseals", "-format=json"),
  );
  const [one, two, three] = made.recovery_keys_b64 as [string, string, string];
  const root = anybody.with({ token: made.root_token });
  const serves = () =>
    until("it serves", async () => (await anybody.get("/v1/sys/health")).status === 200 || undefined, 20_000);
  await serves();
  (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(204);
  (await root.put("/v1/secret/a", { value: "kept" })).expect(204);
  // The copy follows the root key.
  const rotation = (await root.put("/v1/sys/rotate/root/init", {})).expect(200).data;
  for (const key of [one, three]) {
    (await root.put("/v1/sys/rotate/root/update", { key, nonce: rotation.nonce })).expect(200);
  }

  aws.keys.clear();
  await server.restart("SIGKILL");
  await server.printed(/cannot unseal automatically; will retry/);
  const plain = await anybody.put("/v1/sys/unseal", { key: one });
  plain.expect(200);
  (await anybody.put("/v1/sys/unseal", { reset: true })).expect(200);
  await vault(server, "operator", "unseal", "-recovery", one);
  await vault(server, "operator", "unseal", "-recovery", two);
  await serves();
  assert.equal((await root.get("/v1/secret/a")).expect(200).data.value, "kept");

  server.configure(STATIC);
  await server.restart();
  await vault(server, "operator", "unseal", "-recovery", two);
  await vault(server, "operator", "unseal", "-recovery", three);
  await server.printed(/moved the root key to the new seal: seal=static/);
  await server.restart("SIGKILL");
  await serves();
  assert.equal((await root.get("/v1/secret/a")).expect(200).data.value, "kept");
});

test("recovery keys migrate from a KMS key that is pending deletion to a new key", async () => {
  await using aws = await FakeAws.start();
  await using server = await ServerProcess.start({ tls: false, config: awsSeal(aws) });
  const client = clientOf(server);
  const options = { recovery_shares: 1, recovery_threshold: 1, recovery_unseals: true };
  const [key] = (await client.put("/v1/sys/init", options)).expect(200).json.recovery_keys_base64;
  await server.end("SIGTERM");
  for (const arn of aws.keys.keys()) aws.pendingDeletion.add(arn);
  aws.pointAlias();
  await server.start();
  (await client.put("/v1/sys/unseal", { key, recovery: true })).expect(200);
  await server.printed(/seal migration complete/);
  await server.restart();
  await until("it serves", async () => (await client.get("/v1/sys/health")).status === 200, 20_000);
});

test("recovery keys unseal a node whose transit key was deleted", async () => {
  await using peer = await UnsealPeer.start();
  await using server = await ServerProcess.start({ tls: false, config: peer.seal() });
  const client = clientOf(server);
  const options = { recovery_shares: 1, recovery_threshold: 1, recovery_unseals: true };
  const [key] = (await client.put("/v1/sys/init", options)).expect(200).json.recovery_keys_base64;
  (await peer.root.put("/v1/transit/keys/autounseal/config", { deletion_allowed: true })).expect(200, 204);
  (await peer.root.delete("/v1/transit/keys/autounseal")).expect(204);
  await server.restart();
  assert.equal((await client.put("/v1/sys/unseal", { key, recovery: true })).expect(200).json.sealed, false);
  await server.printed(/the configured seal cannot be used, so this node will not migrate to it/);
});

test("the peer is lost while the node runs: a second seal takes over without the first, and unseals after a restart", async () => {
  const peer = await UnsealPeer.start();
  await using cluster = await startCluster({ nodes: 1, seal: { hcl: peer.seal() } });
  const node = cluster.node(0);
  await peer[Symbol.asyncDispose]();

  const reload = async (config: string, response: RegExp) => {
    const from = node.output.length;
    node.configure(config);
    node.signal("SIGHUP");
    await node.printed(response, from);
  };
  const lost = peer.seal({ login: 'token = "lost"' });
  await reload(`${lost}\n${STATIC}`, /priority: is required if several seals are enabled/);
  await reload(STATIC, /the seals were not changed: none of the remaining seals has wrapped the root key/);
  const [first, second] = [lost, STATIC].map((seal, at) => seal.replace("{", `{\n  priority = ${at + 1}`));
  await reload(`${first}\n${second}`, /wrapped the root key with the seal's latest key/);
  await reload(lost, /the seals were not changed: none of the remaining seals is available/);
  await reload(STATIC, /the seals were changed: seals=static/);
  await node.restart("SIGKILL");
  await cluster.whole();
  (await cluster.root(node).get("/v1/sys/mounts")).expect(200);
});

test("where nobody chose so, recovery keys unseal nothing, and say why", async () => {
  await using server = await ServerProcess.start({ tls: false, config: STATIC });
  const anybody = clientOf(server);
  const wrong = { recovery_shares: 0, recovery_threshold: 0, recovery_unseals: true };
  assert.match(
    (await anybody.put("/v1/sys/init", wrong)).expect(400).errors[0] ?? "",
    /recovery_unseals requires/,
  );
  const made = (await anybody.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 })).expect(
    200,
  ).json;
  await until(
    "it serves",
    async () => (await anybody.get("/v1/sys/health")).status === 200 || undefined,
    20_000,
  );
  (await anybody.with({ token: made.root_token }).put("/v1/sys/seal")).expect(204);
  const rejected = await anybody.put("/v1/sys/unseal", { key: made.recovery_keys_base64[0], recovery: true });
  assert.match(rejected.expect(400).errors[0] ?? "", /it was initialized without recovery_unseals/);
});

test("a cluster without recovery keys", async (t) => {
  await using server = await ServerProcess.start({ tls: false, config: STATIC });
  const client = clientOf(server);
  const none = { recovery_shares: 0, recovery_threshold: 0 };
  const { root_token: token } = (await client.put("/v1/sys/init", none)).expect(200).json;
  await until("it serves", async () => (await client.get("/v1/sys/health")).status === 200, 20_000);
  const root = client.with({ token });
  const cli = async (command: string): Promise<string> =>
    (await runCommand(command, { environment: { VAULT_ADDR: server.address, VAULT_TOKEN: token } })).stdout;
  const INIT = "/v1/sys/rotate/recovery/init";
  const counts = { secret_shares: 1, secret_threshold: 1 };

  await t.test("lists none in the rotation overview", async () => {
    const { data } = (await root.get("/v1/sys/internal/ui/credentials")).expect(200);
    assert.deepEqual(JSON.stringify(data).match(/"kind":"(barrier|recovery)"/g), ['"kind":"barrier"']);
  });

  await t.test(
    "creates none without sudo, on the bare path, or before a requested verification",
    async () => {
      const policy = 'path "sys/rotate/*" { capabilities = ["update"] }';
      (await root.put("/v1/sys/policies/acl/holder", { policy })).expect(204);
      const { auth } = (await root.put("/v1/auth/token/create", { policies: ["holder"] })).json;
      (await client.with({ token: auth.client_token }).put(INIT, counts)).expect(403);
      (await root.put("/v1/sys/rekey-recovery-key/init", counts)).expect(400);
      assert.match(await cli("operator rekey -target=recovery -init -verify"), /NOT valid yet/);
      assert.match(await cli("operator rekey -target=recovery -cancel"), /Success/);
      assert.match(await cli("operator verify"), /no recovery keys/);
    },
  );

  await t.test("creates the first ones, which then authorize any others", async () => {
    const { keys } = JSON.parse(await cli("operator rekey -target=recovery -init -n 1 -t 1 -format=json"));
    assert.doesNotMatch(await cli("operator verify -last"), /no recovery keys/);
    const { data } = (await root.put(INIT, counts)).expect(200);
    assert.deepEqual([data.keys, data.required], [undefined, 1]);
    const updated = await root.put("/v1/sys/rotate/recovery/update", { key: keys[0], nonce: data.nonce });
    assert.equal(updated.expect(200).data.complete, true);
  });
});

test("a drill retries after the KMS fails once", async () => {
  await using aws = await FakeAws.start();
  await using server = await ServerProcess.start({ tls: false, config: awsSeal(aws) });
  const anybody = clientOf(server);
  const made = await anybody.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  await until("it serves", async () => (await anybody.get("/v1/sys/health")).status === 200 || undefined);
  const [config, snapshot] = [join(server.folder, "drill.hcl"), join(server.folder, "drill.snap")];
  const env = { ...process.env, VAULT_ADDR: server.address, VAULT_TOKEN: made.expect(200).json.root_token };
  await promisify(execFile)(CLI, ["operator", "raft", "snapshot", "save", snapshot], { env });
  await writeFile(config, `storage "inmem" {}\nlistener "tcp" { tls_disable = true }\n${awsSeal(aws)}`);
  await server.end("SIGKILL");
  aws.fault = "internal";
  aws.faults = 1;
  const { stdout } = await promisify(execFile)(CLI, ["operator", "drill", `-config=${config}`, snapshot]);
  assert.match(stdout, /Success!/);
});

test("a seal removal is checked with the remaining seal's new credentials", async () => {
  await using aws = await FakeAws.start();
  const seals = [awsSeal(aws), STATIC].map((seal, at) => seal.replace("{", `{\n  priority = ${at + 1}`));
  await using cluster = await startCluster({ nodes: 1, seal: { hcl: seals.join("\n") } });
  const node = cluster.node(0);
  node.configure(awsSeal(aws).replace("AKIDEXAMPLE", "AKIDUNKNOWN"));
  node.signal("SIGHUP");
  await node.printed(/the seals were (not )?changed/);
  assert.match(node.output, /the seals were not changed/);
});

// Three nodes whose root key a cloud's KMS guards: they restart without a hand, follow its key and their credentials,
// and serve on while it is away.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { FakeAliCloud } from "#test/alicloud/fake-alicloud.ts";
import { FakeAws } from "#test/aws/fake-aws.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const aws = await FakeAws.start();
after(() => aws[Symbol.asyncDispose]());
/** No address of AWS itself is ever asked. */
const seal = (credentials: string) => `seal "awskms" {
  priority          = 1
  kms_key_id        = "alias/coffer"
  region            = "${aws.region}"
  endpoint          = "${aws.address}"
  sts_endpoint      = "${aws.address}"
  metadata_endpoint = "off"
  ${credentials}
}`;
const staticKeys = `access_key = "AKIDEXAMPLE"
  secret_key = "canary-of-the-secret-access-key"`;
const cloud = await FakeAliCloud.start();
after(() => cloud[Symbol.asyncDispose]());
const second = `seal "alicloudkms" {
  priority          = 2
  kms_key_id        = "alias/coffer"
  region            = "cn-hangzhou"
  domain            = "${cloud.address}"
  sts_endpoint      = "${cloud.address}"
  metadata_endpoint = "off"
  access_key        = "LTAIEXAMPLE"
  secret_key        = "canary-of-the-access-key-secret"
}`;
const cluster = await startCluster({ nodes: 3, seal: { hcl: seal(staticKeys) } });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

async function healthOf(node: ClusterNode) {
  return (await node.client.get("/v1/sys/seal-backend-status")).expect(200).json;
}

test("all three are killed and unseal themselves; an alias that points to another key is followed", async () => {
  await writeUntilTaken(cluster.root(cluster.node(0)), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(cluster.node(1)), "/v1/kv/a", { n: 1 });
  const old = aws.names.get("alias/coffer") ?? "";
  aws.pointAlias();
  const leader = await cluster.leader();
  leader.signal("SIGHUP");
  await leader.printed(/wrapped the root key with the seal's latest key/);
  aws.keys.delete(old);
  await Promise.all(cluster.nodes.map((node) => node.restart("SIGKILL")));
  await cluster.whole();
  assert.equal((await cluster.root(cluster.node(2)).get("/v1/kv/a")).expect(200).data.n, 1);
  const { type, recovery_seal } = (await cluster.node(0).client.get("/v1/sys/seal-status")).json;
  assert.deepEqual([type, recovery_seal], ["awskms", true]);
});

test("keys in a shared file are replaced while the nodes run", async () => {
  const path = join(cluster.folder, "credentials");
  const write = (id: string, secret: string) =>
    writeFileSync(path, `[default]\naws_access_key_id = ${id}\naws_secret_access_key = ${secret}\n`, {
      mode: 0o600,
    });
  write("AKIDEXAMPLE", "canary-of-the-secret-access-key");
  const [node] = await cluster.followers();
  assert.ok(node);
  node.configure(seal(`shared_creds_filename = "${path}"`));
  await node.restart();
  await cluster.whole();
  aws.accounts.set("AKIDNEXT", { secretKey: "another secret" });
  aws.accounts.delete("AKIDEXAMPLE");
  const from = node.output.length;
  node.signal("SIGHUP");
  await node.printed(/the seal is not available.*UnrecognizedClientException/, from);
  assert.equal((await healthOf(node)).healthy, false);
  write("AKIDNEXT", "another secret");
  node.signal("SIGHUP");
  await node.printed(/the seal is available again/, from);
  await node.restart("SIGKILL");
  aws.accounts.set("AKIDEXAMPLE", { secretKey: "canary-of-the-secret-access-key" });
  await cluster.whole();
});

test("the KMS is away: the cluster serves on, a restarted node waits and says for what", async () => {
  const [waiting] = await cluster.followers();
  assert.ok(waiting);
  aws.fault = "internal";
  const from = waiting.output.length;
  await waiting.restart();
  await waiting.printed(
    /cannot unseal automatically; will retry.*AWS KMS at 127\.0\.0\.1:\d+ returned 500 KMSInternalException/,
    from,
  );
  await writeUntilTaken(cluster.root(await cluster.leader()), "/v1/kv/meanwhile", { n: 2 });
  aws.fault = undefined;
  await waiting.printed(/the node was unsealed automatically/, from);
  await cluster.whole();
  assert.equal((await cluster.root(waiting).get("/v1/kv/meanwhile")).expect(200).data.n, 2);
});

test("a second seal is added by SIGHUP and takes over from the first, whose copy is renewed when it is back", async () => {
  const isWrapped = async (node: ClusterNode) => (await healthOf(node)).fully_wrapped || undefined;
  for (const node of cluster.nodes) {
    node.configure(`${seal(staticKeys)}\n${second}`);
    node.signal("SIGHUP");
    await node.printed(/the seals were changed: seals="awskms, alicloudkms"/);
  }
  const leader = await cluster.leader();
  await until("both have wrapped the root key", () => isWrapped(leader));
  aws.fault = "internal";
  const [node] = await cluster.followers();
  assert.ok(node);
  await node.restart("SIGKILL");
  await cluster.whole();
  await node.printed(/a seal is not available: seal=awskms reason="AWS KMS at/);
  const { healthy, backends } = await healthOf(node);
  assert.deepEqual(
    [healthy, backends.map((one: { healthy: boolean }) => one.healthy)],
    [false, [false, true]],
  );
  assert.equal((await node.client.get("/v1/sys/seal-status")).json.type, "multiseal");

  aws.fault = undefined;
  aws.pointAlias();
  const leads = await cluster.leader();
  const from = leads.output.length;
  leads.signal("SIGHUP");
  await leads.printed(/wrapped the root key with the seal's latest key/, from);
  for (const one of cluster.nodes) {
    one.configure(second);
    one.signal("SIGHUP");
    await one.printed(/the seals were changed: seals=alicloudkms/);
  }
  await until("the root key is under one seal", () => isWrapped(leads));
  await node.restart("SIGKILL");
  await cluster.whole();
  const last = seal(staticKeys);
  node.configure(last);
  node.signal("SIGHUP");
  await node.printed(/the seals were not changed: none of the remaining seals has wrapped the root key/);
});

// The times that leave a cluster whose clocks were once two hours ahead, and whose leader's clock still is.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { FakedClocks, missingClocks } from "#test/cluster/faked-clocks.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const HOUR = 3600;

function isIn(time: string | number, seconds: number): boolean {
  const ms = typeof time === "number" ? time * 1000 : Date.parse(time);
  return Math.abs(ms - Date.now() - seconds * 1000) < 300_000;
}

function assertIn(time: string | number, seconds: number): void {
  assert.ok(isIn(time, seconds), `${time} is not ${seconds} s from now`);
}

describe("times agree with the majority's clock", { skip: missingClocks() }, () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-clocks-"));
  const clocks = new FakedClocks(folder);
  let cluster: TestCluster;
  let token: string;

  async function call(path: string, body?: Record<string, unknown>, headers = {}) {
    const root = cluster.root(await cluster.leader());
    const response = await root.send({ method: body ? "PUT" : "GET", path: `/v1/${path}`, body, headers });
    return response.status === 204 ? {} : response.expect(200).json;
  }

  const expireTime = async () => (await call("auth/token/lookup", { token })).data.expire_time;

  before(async () => {
    cluster = await startCluster({ nodes: 3, envOf: (name) => clocks.environment(name, 2 * HOUR) });
    token = (await call("auth/token/create", { ttl: "1h" })).auth.client_token;
    for (const { name } of await cluster.followers()) clocks.set(name, 0);
    await until("the step back", async () => isIn(await expireTime(), HOUR) || undefined);
    for (const type of ["pki", "totp", "kv-v2"]) await call(`sys/mounts/${type}`, { type });
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  test("in a certificate and its lease", async () => {
    await call("pki/root/generate/internal", { common_name: "ca", key_type: "ec", ttl: "24h" });
    await call("pki/roles/any", { allow_any_name: true, key_type: "ec", generate_lease: true });
    const { data, lease_id } = await call("pki/issue/any", { common_name: "app", ttl: "1h" });
    assertIn(new X509Certificate(data.certificate).validTo, HOUR);
    assertIn((await call("sys/leases/lookup", { lease_id })).data.expire_time, HOUR);
  });

  test("in a wrapping token and its JWT", async () => {
    const headers = { "X-Vault-Wrap-TTL": "1h", "X-Vault-Wrap-Format": "jwt" };
    const { wrap_info: wrap } = await call("auth/token/create", {}, headers);
    assertIn(wrap.creation_time, 0);
    assertIn(JSON.parse(Buffer.from(wrap.token.split(".")[1], "base64url").toString()).exp, HOUR);
  });

  test("in a TOTP code", async () => {
    await call("totp/keys/a", { key: "JBSWY3DPEHPK3PXP" });
    assertIn((await call("totp/code/a")).data.generated, 0);
  });

  test("in a secret ID", async () => {
    await call("sys/auth/approle", { type: "approle" });
    await call("auth/approle/role/a", { secret_id_ttl: "1h" });
    const { secret_id } = (await call("auth/approle/role/a/secret-id", {})).data;
    assertIn((await call("auth/approle/role/a/secret-id/lookup", { secret_id })).data.expiration_time, HOUR);
  });

  test("in a KV version", async () => {
    await call("kv-v2/config", { delete_version_after: "1h" });
    await call("kv-v2/data/a", { data: { a: "b" } });
    const { metadata } = (await call("kv-v2/data/a")).data;
    assertIn(metadata.created_time, 0);
    assertIn(metadata.deletion_time, HOUR);
  });

  test("in a policy's expiration", async () => {
    const expiration = new Date(Date.now() + HOUR * 1000).toISOString();
    await call("sys/policies/acl/a", { policy: 'path "a" { capabilities = ["read"] }', expiration });
    assertIn((await call("sys/policies/acl/a")).data.expiration, HOUR);
  });

  test("in a snapshot schedule", async () => {
    const path = "sys/storage/raft/snapshot-auto";
    const storage = { storage_type: "local", path_prefix: join(folder, "snapshots"), local_max_space: 1e9 };
    await call(`${path}/config/a`, { ...storage, interval: "1h" });
    const status = await until("a snapshot", async () => {
      const { data } = await call(`${path}/status/a`);
      return data.last_snapshot_end === "" ? undefined : data;
    });
    assertIn(status.last_snapshot_end, 0);
    assertIn(status.next_snapshot_start, HOUR);
  });

  test("and an outage counts from the saved offset", async () => {
    await Promise.all(cluster.nodes.map((node) => node.end("SIGTERM")));
    for (const { name } of cluster.nodes) clocks.set(name, HOUR / 2);
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await cluster.whole();
    assertIn(Date.now() / 1000 + (await call("auth/token/lookup", { token })).data.ttl, HOUR / 2);
  });
});

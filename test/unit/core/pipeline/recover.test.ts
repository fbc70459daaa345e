import assert from "node:assert/strict";
import { test } from "node:test";
import { kvV1 } from "#engines/kv/v1/kv-v1.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const POLICY = `
path "kv/*" { capabilities = ["read"] }
path "kv/app" {
  capabilities = ["recover"]
  denied_parameters = { admin = [] }
}`;

for (const [source, status, color] of [
  ["kv/allowed", 204, "red"],
  ["kv/denied", 403, undefined],
  ["kv/app", 403, undefined],
] as const)
  test(`recovering from ${source} checks the target's parameter constraints`, async () => {
    const mounts = [{ path: "kv/", type: "kv" }];
    const core = await aCore({ engines: [kvV1], mounts, policyTexts: { dev: POLICY } });
    await core.post("kv/allowed", { color: "red" });
    for (const path of ["kv/denied", "kv/app"]) await core.post(path, { color: "blue", admin: "bob" });
    const snapshotId = await core.loadSnapshot();
    await core.post("kv/app", { other: "1" });
    const token = (await core.post("auth/token/create", { policies: ["dev"] })).auth.client_token;
    const query = { recover_snapshot_id: snapshotId, recover_source_path: source };
    const response = await core.request({ method: "RECOVER", path: "kv/app", query, token });
    assert.equal(response.status, status);
    assert.equal((await core.get("kv/app")).data.color, color);
  });

for (const [constraint, status] of [
  ['required_parameters = ["color"]', 204],
  ['required_parameters = ["owner"]', 403],
  ["allowed_parameters = { color = [] }", 204],
  ['allowed_parameters = { color = ["blue"] }', 403],
  ["denied_parameters = { recover_snapshot_id = [] }", 403],
] as const)
  test(`recovering a red secret under ${constraint} returns ${status}`, async () => {
    const dev = `path "kv/app" {\n capabilities = ["recover"]\n ${constraint}\n}`;
    const core = await aCore({
      engines: [kvV1],
      mounts: [{ path: "kv/", type: "kv" }],
      policyTexts: { dev },
    });
    await core.post("kv/app", { color: "red" });
    const query = { recover_snapshot_id: await core.loadSnapshot() };
    const token = (await core.post("auth/token/create", { policies: ["dev"] })).auth.client_token;
    assert.equal((await core.request({ method: "RECOVER", path: "kv/app", query, token })).status, status);
  });

for (const [wrapTtlSeconds, status] of [
  [60, 204],
  [59, 403],
] as const)
  test(`recovering with a wrapping TTL of ${wrapTtlSeconds} s under a minimum of 60 s returns ${status}`, async () => {
    const dev = 'path "kv/app" {\n capabilities = ["recover"]\n min_wrapping_ttl = "60s"\n}';
    const core = await aCore({
      engines: [kvV1],
      mounts: [{ path: "kv/", type: "kv" }],
      policyTexts: { dev },
    });
    await core.post("kv/app", { color: "red" });
    const query = { recover_snapshot_id: await core.loadSnapshot() };
    const token = (await core.post("auth/token/create", { policies: ["dev"] })).auth.client_token;
    const request = { method: "RECOVER", path: "kv/app", query, token, wrapTtlSeconds } as const;
    assert.equal((await core.request(request)).status, status);
  });

// Users, sessions and access keys of Alibaba Cloud, with a fake that verifies signatures and keeps RAM's limits.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { alicloudEngine } from "#engines/alicloud/alicloud-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { FakeRam } from "#test/alicloud/fake-ram.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asTimePasses } from "#test/core-harness/as-time-passes.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";

const ram = await FakeRam.start();
after(() => ram[Symbol.asyncDispose]());

const mount = { path: "alicloud/", type: "alicloud" };
const READ = "name:AliyunOSSReadOnlyAccess,type:System";
const INLINE = [{ Version: "1", Statement: [{ Effect: "Allow", Action: "rds:*", Resource: "*" }] }];

async function core(): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const made = await aCore({
    engines: [system, alicloudEngine],
    mounts: [{ path: "sys/", type: "system" }, mount],
    egress: () => connectOnlyTo([ram.origin]),
  });
  const { tokens, effectServices } = made.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  // A turn is a millisecond of the core's clock, and the fake needs real ones.
  made.node.turns.onTurn(() => setTimeout(1));
  made.clock.advanceMs(Date.now() - made.clock.wallMs());
  const [[id, { secret }] = ["", { secret: "" }]] = [...ram.keys].filter(([, { user }]) => user === "coffer");
  const endpoints = { ram_endpoint: ram.origin, sts_endpoint: ram.origin };
  const { status, errors } = await made.post("alicloud/config", {
    access_key: id,
    secret_key: secret,
    ...endpoints,
  });
  assert.equal(status, 204, errors.join());
  return made;
}

test("revoking a role's prefix covers leases that spell the role in another case", async () => {
  const alicloud = await core();
  alicloud.startLeaderTasks();
  await alicloud.post("alicloud/role/web", { remote_policies: [READ] });
  for (const role of ["web", "WEB"]) assert.equal((await alicloud.get(`alicloud/creds/${role}`)).status, 200);
  assert.equal((await alicloud.post("sys/leases/revoke-prefix/alicloud/creds/Web")).status, 204);
  assert.deepEqual([...ram.users.keys()], ["coffer"]);
  await stopped(alicloud);
});

test("a user has the role's policies, and is fully deleted with the lease", async () => {
  const alicloud = await core();
  alicloud.startLeaderTasks();
  const role = { remote_policies: [READ], inline_policies: JSON.stringify(INLINE), ttl: "1h" };
  assert.equal((await alicloud.post("alicloud/role/web", role)).status, 204);
  const { body } = await alicloud.get("alicloud/creds/web");
  const key = ram.keys.get(body.data.access_key);
  assert.deepEqual([key?.secret, body.lease_duration], [body.data.secret_key, 3600]);
  const policies = ram.users.get(key?.user ?? "");
  assert.deepEqual([...(policies ?? [])], [`Custom/${key?.user}-1`, "System/AliyunOSSReadOnlyAccess"]);
  assert.equal((await alicloud.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.deepEqual([[...ram.users.keys()], ram.policies.size], [["coffer"], 1]);
  await stopped(alicloud);
});

test("a user whose policy does not exist is taken back", async () => {
  const alicloud = await core();
  await alicloud.post("alicloud/role/wrong", { remote_policies: ["name:None,type:System"] });
  const { status, errors } = await alicloud.get("alicloud/creds/wrong");
  assert.equal(status, 502);
  assert.match(errors[0] ?? "", /^attaching a policy: RAM at .* EntityNotExist\.Policy/);
  assert.deepEqual([...ram.users.keys()], ["coffer"]);
});

test("a role with an ARN gives sessions", async () => {
  const alicloud = await core();
  const role_arn = "acs:ram::1234567890:role/deploy";
  await alicloud.post("alicloud/role/deploy", { role_arn });
  const { body } = await alicloud.get("alicloud/creds/Deploy");
  assert.deepEqual([body.renewable, body.data.security_token], [false, role_arn]);
  assert.ok(Math.abs(body.lease_duration - 3600) < 10);
  for (const [times, seconds] of [
    [{ ttl: "20m", max_ttl: "12h" }, 1200],
    [{ ttl: "1m" }, 900],
    [{ ttl: 0, max_ttl: "30m" }, 1800],
    [{ ttl: "3h", max_ttl: "3h" }, 3600],
  ] as const) {
    await alicloud.post("alicloud/role/deploy", { role_arn, ...times });
    const { lease_duration: duration } = (await alicloud.get("alicloud/creds/deploy")).body;
    assert.ok(Math.abs(duration - seconds) < 10, `${duration} instead of ${seconds}`);
  }
});

test("the engine's own key and those of static roles are replaced without a gap", async () => {
  const alicloud = await core();
  alicloud.startLeaderTasks();
  const first = (await alicloud.get("alicloud/config")).data.access_key;
  const { status, data, errors } = await alicloud.post("alicloud/config/rotate-root");
  assert.equal(status, 200, errors.join());
  assert.deepEqual(ram.keysOf("coffer"), { [first]: true, [data.access_key]: true });
  ram.users.set("robot", new Set());
  const made = await alicloud.post("alicloud/static-roles/robot", {
    username: "robot",
    rotation_period: "1h",
  });
  assert.equal(made.status, 200, made.errors.join());
  const key = (await alicloud.get("alicloud/static-creds/robot")).data;
  assert.equal(ram.keys.get(key.access_key)?.secret, key.secret_key);
  for (const expected of [{ [first]: false, [data.access_key]: true }, { [data.access_key]: true }]) {
    await asTimePasses(alicloud, 30, () => isDeepStrictEqual(ram.keysOf("coffer"), expected));
  }
  await stopped(alicloud);
});

// What clients notice of an AWS that is away or overloaded, and that nothing is forgotten meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { FailingAws } from "#test/aws/failing-aws.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asTimePasses, whileTimePasses } from "#test/core-harness/as-time-passes.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";

const MINUTE = 60;

async function started(cloud: FailingAws, lease = "10m"): Promise<TestCore> {
  const core = await aCore({
    engines: [awsEngine, kvEngine],
    mounts: [
      { path: "aws/", type: "aws" },
      { path: "kv/", type: "kv" },
    ],
    egress: () => cloud.egress(),
  });
  core.node.turns.onTurn(() => setTimeout(1));
  await core.post("aws/config/root", { access_key: "AKIDROOT", secret_key: "secret" });
  await core.post("aws/config/lease", { lease, lease_max: "20m" });
  const role = { credential_type: "iam_user", policy_arns: "arn:aws:iam::aws:policy/ReadOnlyAccess" };
  assert.equal((await core.post("aws/roles/web", role)).status, 204);
  core.startLeaderTasks();
  return core;
}

/** In steps that leave time for calls of AWS, which have a limit by the same clock. */
async function secondsPass({ clock }: TestCore, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 5) {
    clock.advanceSeconds(5);
    await setTimeout(10);
  }
}

test("after an hour without AWS all accounts end and all keys are new, and others have noticed nothing", async () => {
  const names = Array.from({ length: 20 }, (_, at) => `robot${at}`);
  const cloud = new FailingAws(...names);
  const core = await started(cloud);
  const given = await Promise.all(Array.from({ length: 40 }, () => core.get("aws/creds/web")));
  assert.deepEqual([...new Set(given.map(({ status }) => status))], [200]);
  for (const username of names) {
    const made = await core.post(`aws/static-roles/${username}`, { username, rotation_period: "30m" });
    assert.equal(made.status, 200, made.errors.join());
  }
  const keysOf = async () =>
    Promise.all(names.map(async (name) => (await core.get(`aws/static-creds/${name}`)).data.access_key));
  const before = await keysOf();

  cloud.state = "unreachable";
  const rejected = await whileTimePasses(core, () => core.get("aws/creds/web"));
  assert.equal(rejected.status, 502);
  assert.match(rejected.errors[0] ?? "", /AWS cannot be reached/);
  for (let minute = 0; minute < 60; minute += 10) {
    core.clock.advanceSeconds(10 * MINUTE);
    await setTimeout(20);
    // No time of the core passes in these.
    assert.equal((await core.post("kv/a", { minute })).status, 204);
    assert.equal((await core.get("kv/a")).data.minute, minute);
    assert.deepEqual(await keysOf(), before);
  }

  cloud.state = "available";
  const isTidy = () => cloud.users.size === names.length;
  await asTimePasses(core, 10, isTidy);
  await asTimePasses(core, 10, async () => (await keysOf()).every((key, at) => key !== before[at]));
  for (const [at, key] of (await keysOf()).entries()) {
    assert.ok(cloud.users.get(`robot${at}`)?.has(key), `the key of robot${at} works`);
  }
  await stopped(core);
});

test("an AWS that asks to slow down is asked again, and quoted when it stays so", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud);
  cloud.throttled = 2;
  assert.equal((await whileTimePasses(core, () => core.get("aws/creds/web"))).status, 200);
  cloud.state = "throttling";
  const { status, errors } = await whileTimePasses(core, () => core.get("aws/creds/web"));
  assert.equal(status, 502);
  assert.match(errors[0] ?? "", /Throttling: Rate exceeded/);
  cloud.state = "available";
  const many = await whileTimePasses(core, () =>
    Promise.all(Array.from({ length: 100 }, () => core.get("aws/creds/web"))),
  );
  assert.deepEqual([...new Set(many.map((one) => one.status))], [200]);
  assert.equal(cloud.users.size, 101);
  await stopped(core);
});

test("users whose leases end while AWS asks to slow down for long end as soon as it does not", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud);
  for (let at = 0; at < 5; at++) assert.equal((await core.get("aws/creds/web")).status, 200);
  cloud.state = "throttling";
  core.clock.advanceSeconds(10 * MINUTE);
  await secondsPass(core, 15 * MINUTE);
  cloud.state = "available";
  await asTimePasses(core, 20, () => cloud.users.size === 0);
  await stopped(core);
});

test("a user is not left behind when AWS is away after the first call", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud);
  cloud.lastCall = "CreateUser";
  const { status } = await whileTimePasses(core, () => core.get("aws/creds/web"));
  assert.ok(status >= 400);
  assert.equal(cloud.users.size, 1);
  cloud.lastCall = "";
  cloud.state = "available";
  await asTimePasses(core, 10, () => cloud.users.size === 0);
  await stopped(core);
});

test("a user revoked before IAM has propagated it is deleted afterward", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud, "2s");
  assert.equal((await core.get("aws/creds/web")).status, 200);
  cloud.isLate = true;
  await secondsPass(core, MINUTE);
  cloud.isLate = false;
  await asTimePasses(core, 10, () => cloud.users.size === 0);
  await stopped(core);
});

test("a key that IAM lists although it is gone saves no user", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud);
  assert.equal((await core.get("aws/creds/web")).status, 200);
  cloud.staleKeys.add("AKIDTHATWASDELETED");
  core.clock.advanceSeconds(10 * MINUTE);
  await asTimePasses(core, 1, () => cloud.users.size === 0);
  await stopped(core);
});

test("a user is created although IAM propagates it late", async () => {
  const cloud = new FailingAws();
  const core = await started(cloud);
  cloud.isLate = true;
  const making = core.get("aws/creds/web");
  await secondsPass(core, 5);
  cloud.isLate = false;
  assert.equal((await whileTimePasses(core, () => making)).status, 200);
  await stopped(core);
});

test("a static role can be deleted after its rotation failed because its user is gone", async () => {
  const cloud = new FailingAws("robot");
  const core = await started(cloud);
  await core.post("aws/static-roles/robot", { username: "robot", rotation_period: "1m" });
  cloud.users.delete("robot");
  await secondsPass(core, 2 * MINUTE);
  await asTimePasses(core, 5, async () => (await core.delete("aws/static-roles/robot")).status === 204);
  assert.equal((await core.get("aws/static-roles/robot")).status, 404);
  await stopped(core);
});

test("after an interrupted deletion of a static role, its credentials say to repeat it", async (t) => {
  const cloud = new FailingAws("robot");
  let isLosing = false;
  const egress = cloud.egress();
  cloud.egress = () => ({
    ...egress,
    async exchange(request) {
      const response = await egress.exchange(request);
      if (isLosing) throw new EgressError("unusable answer", "closed");
      return response;
    },
  });
  const core = await started(cloud);
  t.after(() => stopped(core));
  await core.post("aws/static-roles/robot", { username: "robot", rotation_period: "24h" });
  isLosing = true;
  assert.equal((await whileTimePasses(core, () => core.delete("aws/static-roles/robot"))).status, 409);
  isLosing = false;
  await asTimePasses(core, 10, async () => (await core.get("aws/static-creds/robot")).status !== 200);
  assert.match((await core.get("aws/static-creds/robot")).errors.join(), /delete the role again/);
  await asTimePasses(core, 10, async () => (await core.delete("aws/static-roles/robot")).status === 204);
});

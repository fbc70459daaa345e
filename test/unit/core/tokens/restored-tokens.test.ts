// A restore gives an expired token one more TTL, but only if a renewal could have kept it valid.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { leasingCore } from "#test/effects/leasing-core.ts";

/** Whether the token works after the restore of a snapshot that is half an hour old. */
async function survives(issue: (core: TestCore) => Promise<string>, maxTtlSeconds = 0): Promise<boolean> {
  const { core, restart } = await leasingCore({
    engines: [approleEngine],
    mounts: [{ path: "auth/approle/", type: "approle", config: { maxTtlSeconds } }],
    policies: { default: { "auth/token/*": ["read", "update"] } },
  });
  await core.post("sys/leases/release", {});
  const token = await issue(core);
  core.node.disk.store = core.store.restored();
  core.clock.advanceSeconds(1800);
  const restored = await restart(core);
  restored.startLeaderTasks();
  await restored.node.turns.during(restored.clock.pause(3000));
  const { status } = await restored.get("auth/token/lookup-self", token);
  await restored.node.turns.during(restored.stopLeaderTasks());
  return status === 200;
}

const login = (settings: object) => async (core: TestCore) => {
  await core.post("auth/approle/role/app", { role_id: "app", token_ttl: "10m", ...settings });
  const { secret_id } = (await core.post("auth/approle/role/app/secret-id", {})).data;
  return (await core.post("auth/approle/login", { role_id: "app", secret_id }, null)).auth.client_token;
};

test("a login token within its maximum TTL gets one more TTL", async () => {
  assert.equal(await survives(login({ token_max_ttl: "1h" })), true);
});

test("a periodic login token gets one more period", async () => {
  assert.equal(await survives(login({ token_period: "10m", token_max_ttl: "20m" })), true);
});

test("a token past its role's maximum TTL stays expired", async () => {
  assert.equal(await survives(login({ token_max_ttl: "20m" })), false);
});

test("a token past its auth mount's maximum TTL stays expired", async () => {
  assert.equal(await survives(login({}), 1200), false);
});

test("the maximum TTL of the last renewal applies", async () => {
  const renewed = async (core: TestCore) => {
    const token = await login({ token_max_ttl: "1h" })(core);
    await core.post("auth/approle/role/app", { token_max_ttl: "20m" });
    await core.post("auth/token/renew-self", {}, token);
    return token;
  };
  assert.equal(await survives(renewed), false);
});

const ofTokenRole = (change: (core: TestCore) => Promise<unknown>) => async (core: TestCore) => {
  await core.post("auth/token/roles/ci", { allowed_policies: ["default"] });
  const { auth } = await core.post("auth/token/create/ci", { ttl: "10m" });
  await change(core);
  return auth.client_token;
};

test("a token of an unchanged token role gets one more TTL", async () => {
  assert.equal(await survives(ofTokenRole(async () => {})), true);
});

test("a token whose token role was deleted stays expired", async () => {
  assert.equal(await survives(ofTokenRole((core) => core.delete("auth/token/roles/ci"))), false);
});

test("a token past its token role's lowered maximum stays expired", async () => {
  const lower = (core: TestCore) => core.post("auth/token/roles/ci", { token_explicit_max_ttl: "20m" });
  assert.equal(await survives(ofTokenRole(lower)), false);
});

test("a token that is not renewable stays expired", async () => {
  const issue = async (core: TestCore) =>
    (await core.post("auth/token/create", { ttl: "10m", renewable: false })).auth.client_token;
  assert.equal(await survives(issue), false);
});

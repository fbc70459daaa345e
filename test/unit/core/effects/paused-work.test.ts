// During an operator's pause, responses say what waits, and applications keep their passwords.
import assert from "node:assert/strict";
import { test } from "node:test";
import { WorkRunner } from "#core/jobs/work-runner.ts";
import { irrevocableKey } from "#core/leases/lease-entry.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

async function pausedWithLease() {
  const { core } = await accountsCore();
  const { client_token: token } = (await core.post("auth/token/create", { policies: ["default"] })).auth;
  const { lease_id } = (await core.get("app/creds/any", token)).body;
  await core.post("sys/leases/pause");
  return { core, token, lease_id };
}

/** The only source of external work that a pause leaves running. */
function startInPause({ thread, clock, logger }: TestCore): Disposable {
  const needs = { cache: thread.cache, logger, monotonicMs: () => clock.monotonicMs(), pause: clock.pause };
  const runner = new WorkRunner(needs, thread.effectServices.inPause);
  runner.start();
  return { [Symbol.dispose]: () => void runner.stop() };
}

test("revoking a token says that its account keeps working", async () => {
  const { core, token } = await pausedWithLease();
  assert.match(String((await core.post("auth/token/revoke", { token })).body.warnings), /is paused/);
});

test("a queued revocation of a lease fails", async () => {
  const { core, lease_id } = await pausedWithLease();
  assert.match(String((await core.post("sys/leases/revoke", { lease_id, sync: false })).errors), /paused/);
});

test("a restore applies the snapshot's password", async () => {
  const { core, server, restart } = await accountsCore();
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const { password } = (await core.get("app/static/robot")).data;
  await core.post("sys/leases/pause");
  server.accounts.set("robot", "rotated after the snapshot");
  core.node.disk.store = core.store.restored();
  const restored = await restart(core);
  await restored.post("sys/leases/pause");
  using _runner = startInPause(restored);
  await restored.until(() => server.accounts.get("robot") === password, "the password is applied");
});

test("a rotation that is due waits", async () => {
  const { core, server } = await accountsCore({ periodMs: 60_000 });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const password = server.accounts.get("robot");
  await core.post("sys/leases/pause");
  core.clock.advanceSeconds(120);
  using _runner = startInPause(core);
  await core.node.turns.during(core.clock.pause(4000));
  assert.equal(server.accounts.get("robot"), password);
});

test("a new account that an earlier leader has dropped is not irrevocable", async () => {
  const { core, server } = await accountsCore();
  const { lease_id } = (await core.get("app/creds/any")).body;
  server.accounts.clear();
  core.startLeaderTasks();
  await core.post("sys/leases/revoke", { lease_id });
  await core.node.turns.during(core.stopLeaderTasks());
  assert.deepEqual(
    [core.store.allKeys("lease/").length, core.store.allKeys(irrevocableKey("root", ""))],
    [1, []],
  );
});

test("revoking the parent of a token with an account says that the account keeps working", async () => {
  const { core, token } = await pausedWithLease();
  for (let count = 0; count < 150; count++) await core.post("auth/token/create", {}, token);
  assert.match(String((await core.post("auth/token/revoke", { token })).body.warnings), /is paused/);
});

test("revoking a prefix of tokens does not fail", async () => {
  const { core } = await pausedWithLease();
  assert.equal((await core.post("sys/leases/revoke-prefix/auth/token/create", { sync: false })).status, 202);
});

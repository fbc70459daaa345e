// Statements that reach their server late, after others that were sent later.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accountsCore } from "#test/effects/accounts-core.ts";

test("after a renewal without a response, the server hears the end of the next one twice", async () => {
  const { core, server } = await accountsCore();
  const { lease_id, data } = (await core.get("app/creds/any")).body;
  core.startLeaderTasks();
  server.mood = "silent";
  const lost = core.post("sys/leases/renew", { lease_id, increment: 900 });
  await core.until(() => server.statements.length === 2, "the first renewal was sent");
  core.clock.advanceSeconds(31);
  assert.equal((await lost).status, 502);
  server.mood = "well";
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 1800 })).status, 200);
  assert.equal(server.statements.length, 3);
  core.clock.advanceSeconds(100);
  await core.until(() => server.statements.length === 4, "the end was repeated");
  assert.equal(server.statements.at(-1), `extend ${data.username}`);
  core.clock.advanceSeconds(300);
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 1800 })).status, 200);
  core.clock.advanceSeconds(300);
  await core.until(
    () => server.statements.length === 5,
    "nothing is repeated after a renewal that was answered",
  );
  await core.node.turns.during(core.stopLeaderTasks());
  assert.equal(server.statements.length, 5);
});

test("a repeated revocation that the server rejects is retried until it succeeds", async () => {
  const { core, server } = await accountsCore();
  const { lease_id } = (await core.get("app/creds/any")).body;
  core.startLeaderTasks();
  server.mood = "silent";
  const lost = core.post("sys/leases/renew", { lease_id, increment: 1800 });
  await core.until(() => server.statements.length === 2, "the first renewal was sent");
  core.clock.advanceSeconds(31);
  assert.equal((await lost).status, 502);
  server.mood = "well";
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 1800 })).status, 200);
  server.mood = "refuses";
  core.clock.advanceSeconds(100);
  await core.until(() => server.statements.length === 4, "the repeated end was refused");
  server.mood = "well";
  core.clock.advanceSeconds(61);
  await core.until(() => server.statements.length === 5, "it was repeated again");
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a restored password is applied again later, also if a client has asked for a change meanwhile", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("robot", "first");
  assert.equal((await core.post("app/static/robot")).status, 204);
  core.consensus.stepDown();
  const restored = await core.succeeded({ ...core.node.disk, store: core.store.restored() });
  restored.startLeaderTasks();
  await restored.until(() => server.statements.length === 2, "the restored password was applied");
  assert.equal((await restored.post("app/static/robot")).status, 204);
  assert.equal(server.statements.length, 3);
  server.accounts.set("robot", "of a statement from before the restore");
  restored.clock.advanceSeconds(101);
  await restored.until(() => server.statements.length === 4, "it was applied again");
  const { password } = (await restored.get("app/static/robot")).body.data;
  assert.equal(server.accounts.get("robot"), password);
  await restored.node.turns.during(restored.stopLeaderTasks());
});

// Statements that reach their server late, after others that were sent later.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EgressError } from "#sdk/logical/egress.ts";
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

test("a new leader completes a static account's rotation immediately, and postpones the next", async () => {
  const { core, server } = await accountsCore({ isResettable: true });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    server.setPassword = setPassword;
    await setPassword(name, next);
    core.consensus.stepDown();
  };
  assert.equal((await core.post("app/static/robot")).status, 409);
  const successor = await core.succeeded(core.node.disk);
  successor.startLeaderTasks();
  await successor.node.turns.during(successor.clock.pause(2000));
  assert.equal((await successor.get("app/static/robot")).data.password, server.accounts.get("robot"));
  successor.clock.advanceSeconds(90);
  assert.equal((await successor.post("app/static/robot")).status, 503);
  await successor.node.turns.during(successor.stopLeaderTasks());
});

test("a scheduled rotation whose response is lost is repeated within seconds", async () => {
  const { core, server } = await accountsCore({ isResettable: true, periodMs: 600_000 });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    server.setPassword = setPassword;
    await setPassword(name, next);
    throw new EgressError("unusable answer", "the connection was closed");
  };
  core.startLeaderTasks();
  core.clock.advanceSeconds(600);
  await core.until(() => server.statements.length === 2, "the rotation was sent");
  await core.node.turns.during(core.clock.pause(5000));
  assert.equal((await core.get("app/static/robot")).data.password, server.accounts.get("robot"));
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a requested rotation is completed within seconds, although two responses are lost", async () => {
  const { core, server } = await accountsCore({ isResettable: true });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    await setPassword(name, next);
    if (server.statements.length <= 3) throw new EgressError("unusable answer", "the connection was closed");
  };
  core.startLeaderTasks();
  assert.equal((await core.post("app/static/robot")).status, 409);
  for (let round = 0; round < 2; round++) {
    core.clock.advanceSeconds(6);
    await core.node.turns.during(core.clock.pause(2000));
  }
  assert.equal((await core.get("app/static/robot")).data.password, server.accounts.get("robot"));
  await core.node.turns.during(core.stopLeaderTasks());
});

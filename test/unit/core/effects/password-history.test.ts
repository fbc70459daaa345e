// Changes whose response was lost, on a server that rejects a password that it has accepted before.
import assert from "node:assert/strict";
import { test } from "node:test";
import { credentialPrefix, credentialRecord, isFailing } from "#core/effects/credential-entry.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

async function interruptedRotation(isResettable: boolean) {
  const { core, server } = await accountsCore({ isResettable });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const sent: string[] = [];
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    const isReused = sent.includes(next);
    sent.push(next);
    if (isReused) throw new RejectedCallError("refused", "the password is in the history");
    await setPassword(name, next);
    if (sent.length === 1) throw new EgressError("unusable answer", "the connection was closed");
  };
  assert.equal((await core.post("app/static/robot")).status, 409);
  return {
    core,
    server,
    sent,
    isKnown: async () => (await core.get("app/static/robot")).data.password === server.accounts.get("robot"),
    async runLeader(minutes: number) {
      core.startLeaderTasks();
      for (let step = 0; step < minutes * 3; step++) {
        core.clock.advanceSeconds(19);
        await core.node.turns.during(core.clock.pause(1000));
      }
      await core.node.turns.during(core.stopLeaderTasks());
    },
  };
}

test("a request replaces the value that the previous request found rejected", async () => {
  const { core, isKnown } = await interruptedRotation(true);
  assert.equal((await core.post("app/static/robot")).status, 409);
  assert.equal((await core.post("app/static/robot")).status, 204);
  assert.ok(await isKnown());
});

test("the leader completes a replacement that the server rejected", async () => {
  const { core, server, isKnown, runLeader } = await interruptedRotation(true);
  server.mood = "refuses";
  for (let attempt = 0; attempt < 2; attempt++)
    assert.equal((await core.post("app/static/robot")).status, 409);
  server.mood = "well";
  await runLeader(3);
  assert.ok(await isKnown());
});

test("the leader replaces a rejected value once", async () => {
  const { sent, isKnown, runLeader } = await interruptedRotation(true);
  await runLeader(10);
  assert.ok(await isKnown());
  assert.equal(new Set(sent).size, 2);
});

test("a working password is not reported as failing when its repetition is rejected", async () => {
  const { core, server, runLeader } = await interruptedRotation(true);
  const stored = async () => {
    const { result } = await core.thread.transactor.run(async (transaction) => {
      const [key = ""] = await transaction.keys(credentialPrefix(ROOT_NAMESPACE), 1);
      return transaction.peek(credentialRecord, key);
    });
    return result ?? assert.fail();
  };
  server.mood = "refuses";
  await runLeader(3);
  assert.equal(isFailing(await stored()), true);
  server.mood = "well";
  await runLeader(10);
  assert.ok((await stored()).refusals);
  assert.equal(isFailing(await stored()), false);
  assert.equal(isFailing({ ...(await stored()), isRestored: true }), true);
});

test("replacing values keeps the backoff", async () => {
  const { server, sent, runLeader } = await interruptedRotation(true);
  server.mood = "refuses";
  await runLeader(10);
  assert.ok(sent.length < 10, String(sent.length));
});

test("a password that the account sets itself is never replaced", async () => {
  const { core, sent, runLeader } = await interruptedRotation(false);
  await runLeader(3);
  for (let attempt = 0; attempt < 2; attempt++)
    assert.equal((await core.post("app/static/robot")).status, 409);
  assert.equal(new Set(sent).size, 1);
});

test("a request does not replace a rejected value while the leader is retrying it", async () => {
  const { core, server, isKnown, runLeader } = await interruptedRotation(true);
  assert.equal((await core.post("app/static/robot")).status, 409);
  const setPassword = server.setPassword.bind(server);
  const { promise: isSlowOver, resolve: finish } = Promise.withResolvers<void>();
  let isRetrying = false;
  server.setPassword = async (name, next) => {
    server.setPassword = setPassword;
    isRetrying = true;
    await isSlowOver;
    await setPassword(name, next);
  };
  core.startLeaderTasks();
  for (let step = 0; step < 10 && !isRetrying; step++) {
    core.clock.advanceSeconds(19);
    await core.node.turns.during(core.clock.pause(1000));
  }
  assert.ok(isRetrying);
  const { status } = await core.post("app/static/robot");
  finish();
  await core.node.turns.during(core.stopLeaderTasks());
  await runLeader(3);
  assert.ok(await isKnown());
  assert.equal(status, 503);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { AccountServer } from "#test/effects/account-server.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

const CREDENTIALS = { method: "GET", path: "app/creds/a" } as const;

/** Its server creates an account only after `respond`. */
async function aLeader() {
  const called = Promise.withResolvers<void>();
  const responding = Promise.withResolvers<void>();
  class SlowServer extends AccountServer {
    override async create(name: string, password: string): Promise<void> {
      called.resolve();
      await responding.promise;
      await super.create(name, password);
    }
  }
  const server = new SlowServer();
  const { core } = await accountsCore({ connect: () => server });
  const gate = core.thread.pipeline.handover;
  return { core, server, gate, called: called.promise, respond: responding.resolve };
}

test("a handover waits for an external call that has begun", async () => {
  const { core, server, gate, called, respond } = await aLeader();
  const request = core.request(CREDENTIALS);
  await called;
  const accountsAtHandover = gate.close().then(() => server.accounts.size);
  await nextTurn();
  respond();
  assert.deepEqual([await accountsAtHandover, (await request).status], [1, 200]);
});

test("a handover does not wait for an external call that has failed", async () => {
  const { core, server, gate, respond } = await aLeader();
  server.mood = "refuses";
  respond();
  assert.ok((await core.request(CREDENTIALS)).status >= 400);
  assert.equal(await Promise.race([gate.close(), nextTurn("waiting")]), undefined);
});

test("a request that arrives during a handover is not executed, and can be resent", async () => {
  const { core, server, gate, respond } = await aLeader();
  respond();
  await gate.close();
  const enter = gate.enter.bind(gate);
  gate.enter = (caller) => {
    setImmediate(() => gate.open());
    return enter(caller);
  };
  assert.deepEqual([(await core.request(CREDENTIALS)).status, server.statements], [503, []]);
  assert.equal((await core.request(CREDENTIALS)).status, 200);
});

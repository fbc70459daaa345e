import assert from "node:assert/strict";
import { test } from "node:test";
import { revokePath } from "#core/state/revoked-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood, revoke } from "./stage/revoke-core.ts";
import { nameOf, rewrite, transact } from "./stage/token-state.ts";

test("a batch token owns its leases until its path is revoked", async () => {
  const core = await aCore();
  const { tokens, transactor } = core.thread;
  const { result: nowMs } = await core.node.turns.during(transactor.run((transaction) => transaction.nowMs));
  const batchToken = {
    namespace: "root",
    path: "auth/token/create",
    createdAtMs: nowMs - 1000,
    expiresAtMs: nowMs + 3_600_000,
  };
  const check = () =>
    core.node.turns.during(transactor.run((transaction) => tokens.isValidOwner(transaction, { batchToken })));

  assert.equal((await check()).result, true);
  await core.node.turns.during(
    transactor.run((transaction) => revokePath(transaction, "root", "auth/token/")),
  );
  assert.equal((await check()).result, false);
});

test("an expired token that is still stored has no accessor and owns no leases", async () => {
  const core = await aCore();
  const { client_token: id, accessor } = (await core.post("auth/token/create", { ttl: "1m" })).auth;
  const owns = (token: string) => transact(core, (one) => core.thread.tokens.isValidOwner(one, { token }));
  const state = async () => [
    (await core.post("auth/token/lookup-accessor", { accessor })).status,
    await owns(nameOf(core, id)),
  ];
  assert.deepEqual(await state(), [200, true]);
  core.clock.advanceSeconds(60);
  assert.deepEqual(await state(), [400, false]);
  assert.equal(await owns("unknown"), false);
});

test("a batch token is invalid once its parent is replaced or used up", async () => {
  const core = await aCore();
  const create = async () =>
    childOf(core, { type: "batch", policies: ["a"] }, await childOf(core, { id: "custom" }));
  const first = await create();
  await revoke(core, "custom");
  const second = await create();
  assert.deepEqual([await isGood(core, first), await isGood(core, second)], [false, true]);
  await rewrite(core, "custom", { isLastUse: true });
  assert.equal(await isGood(core, second), false);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { revokePath } from "#core/state/revoked-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";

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

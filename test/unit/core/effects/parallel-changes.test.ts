// Several requests that change the same password at the same time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accountsCore } from "#test/effects/accounts-core.ts";

test("each rotation requested during another one gets its own password afterward", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("robot", "first");
  const change = async () => (await core.post("app/static/robot")).status;
  assert.deepEqual(await Promise.all([change(), change(), change()]), [204, 204, 204]);
  assert.equal(await change(), 204);
  assert.deepEqual(
    server.statements,
    Array.from({ length: 4 }, () => "alter robot"),
  );
  assert.equal((await core.get("app/static/robot")).data.password, server.accounts.get("robot"));
});

test("nobody waits for a change without a response: it is sent again at once", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("robot", "first");
  server.mood = "silent";
  const lost = core.post("app/static/robot");
  await core.until(() => server.statements.length === 1, "the change was sent");
  core.clock.advanceSeconds(31);
  assert.equal((await lost).status, 409);
  server.mood = "well";
  assert.equal((await core.post("app/static/robot")).status, 204);
  assert.equal(server.statements.length, 2);
});

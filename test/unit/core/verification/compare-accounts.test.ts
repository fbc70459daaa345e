// When the leader compares leases with accounts: once for each verification.
import assert from "node:assert/strict";
import { test } from "node:test";
import { beginVerification, compareAccounts } from "#core/verification/verification-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("a comparison that fails is not repeated until the next verification, and one that was interrupted is", async () => {
  const { thread, node } = await aCore();
  const begin = () => node.turns.during(thread.transactor.run((now) => beginVerification(now, 0)));
  const outcomes = [
    async () => undefined,
    () => Promise.reject(new Error("a record is damaged")),
    () => assert.fail("asked again"),
  ];
  let asked = 0;
  const compare = () =>
    node.turns.during(compareAccounts(thread, () => (outcomes[asked++] ?? assert.fail)()));
  await compare();
  assert.equal(asked, 0, "nobody has asked for a verification");
  await begin();
  await compare();
  await assert.rejects(compare(), /a record is damaged/);
  await compare();
  assert.equal(asked, 2);
});

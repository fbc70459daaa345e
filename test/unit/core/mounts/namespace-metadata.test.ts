import assert from "node:assert/strict";
import { test } from "node:test";
import { RATE_LIMITS_KEY, type RateLimit, rateLimitsRecord } from "#core/quotas/rate-limits.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

for (const [body, expected] of [
  [{}, { a: "1", b: "2" }],
  [{ custom_metadata: {} }, { a: "1", b: "2" }],
  [{ custom_metadata: { a: null } }, { b: "2" }],
  [{ custom_metadata: null }, {}],
] as const) {
  test(`patching a namespace with ${JSON.stringify(body)} leaves ${JSON.stringify(expected)}`, async () => {
    const { core } = await accountsCore();
    await core.post("sys/namespaces/shop", { custom_metadata: { a: "1", b: "2" } });
    assert.equal((await core.request({ method: "PATCH", path: "sys/namespaces/shop", body })).status, 200);
    assert.deepEqual((await core.get("sys/namespaces/shop")).data.custom_metadata, expected);
  });
}

test("deleting a namespace deletes its rate limit quota and no other", async () => {
  const { core } = await accountsCore();
  const { transactor } = core.thread;
  await core.post("sys/namespaces/shop");
  const quotaOf = (mount: string): RateLimit => ({
    name: mount,
    mount,
    below: "",
    rate: 100,
    intervalSeconds: 1,
    blockSeconds: 0,
    inheritable: false,
    isOfNamespace: true,
  });
  await core.node.turns.during(
    transactor.run((transaction) =>
      transaction.write(rateLimitsRecord, RATE_LIMITS_KEY, ["bank/", "shop/"].map(quotaOf)),
    ),
  );
  core.startLeaderTasks();
  await core.delete("sys/namespaces/shop");
  await core.until(() => core.store.allKeys("namespace/").length === 0, "the namespace is deleted");
  await core.node.turns.during(core.stopLeaderTasks());
  const { result } = await transactor.run((transaction) =>
    transaction.read(rateLimitsRecord, RATE_LIMITS_KEY),
  );
  assert.deepEqual(result, [quotaOf("bank/")]);
});

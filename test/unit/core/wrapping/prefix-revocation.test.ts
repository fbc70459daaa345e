// No job runs in these tests: a revocation is in force with its first commit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { wrapped, wrappingCore } from "./wrapping-core.ts";

for (const [prefix, status] of [
  ["kv", 400],
  ["kv/a", 400],
  ["kv/ab", 200],
  ["kv2", 200],
] as const)
  test(`after revoking the prefix ${prefix}, unwrapping a read of kv/a returns ${status}`, async () => {
    const core = await wrappingCore();
    const [own, other] = [await wrapped(core), await wrapped(core)];
    assert.equal((await core.post("sys/wrapping/lookup", { token: own.token })).status, 200);
    await core.post(`sys/leases/revoke-prefix/${prefix}`, { sync: false });
    assert.equal((await core.post("sys/wrapping/unwrap", {}, own.token)).status, status);
    assert.equal((await core.post("sys/wrapping/unwrap", { token: other.token })).status, status);
  });

test("a response that is wrapped after the revocation can be unwrapped", async () => {
  const core = await wrappingCore();
  await core.post("sys/leases/revoke-prefix/kv", { sync: false });
  assert.equal((await core.post("sys/wrapping/unwrap", {}, (await wrapped(core)).token)).status, 200);
});

test("a wrapped response outlives its mount", async () => {
  const core = await wrappingCore();
  const { token } = await wrapped(core);
  const { mounts, move, transactor } = core.thread;
  const entry = mounts.at("root", "kv/") ?? assert.fail("not mounted");
  await core.node.turns.during(
    transactor.run((transaction) => move.begin(transaction, "root", { id: "one", entry, to: "moved/" })),
  );
  assert.equal((await core.post("sys/wrapping/unwrap", {}, token)).status, 200);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "./stage/child-of.ts";

test("only expiring tokens of the namespace and prefix are listed as leases", async () => {
  const core = await aCore();
  await childOf(core, { ttl: "1h" });
  const { tokens, transactor } = core.thread;
  for (const [namespace, prefix, expected] of [
    ["root", "auth/token/", ["create/"]],
    ["root", "auth/other/", []],
    ["team", "auth/token/", []],
  ] as const) {
    const { result } = await core.node.turns.during(
      transactor.run(async (transaction) => [...(await tokens.leases.list(transaction, namespace, prefix))]),
    );
    assert.deepEqual(result, expected);
  }
});

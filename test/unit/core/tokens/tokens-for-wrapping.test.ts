import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { principalOf, rewrite, transact } from "./stage/token-state.ts";

test("a used wrapping token opens only for the request that used it", async () => {
  const core = await aCore();
  const { forWrapping } = core.thread.tokens;
  const wanted = { namespace: "root", creationPath: "kv/a", ttlSeconds: 60 };
  const { id, entry } = await transact(core, (one) => forWrapping.issue(one, wanted));
  await rewrite(core, id, { isLastUse: true });
  const callers = [entry, principalOf(core, core.rootToken).entry, undefined];
  const found = await transact(core, (one) =>
    callers.map((caller) => forWrapping.find(one, { id, caller })?.name),
  );
  assert.deepEqual(found, [entry.name, undefined, undefined]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenExpiryKey } from "#core/tokens/token-records.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood } from "./stage/revoke-core.ts";
import { nameOf, transact } from "./stage/token-state.ts";

test("a stale entry in the expiry index does not revoke a valid token", async () => {
  const core = await aCore();
  const token = await childOf(core, { ttl: "1h" });
  const key = tokenExpiryKey(core.clock.logTimeMs() - 1000, nameOf(core, token));
  await transact(core, (transaction) => transaction.put(key, utf8("token-index/1\n{}")));
  core.startLeaderTasks();
  await core.until(() => core.store.get(key) === undefined, "the entry is deleted");
  await core.stopLeaderTasks();
  assert.equal(await isGood(core, token), true);
});

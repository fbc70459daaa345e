import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { childOf } from "./stage/child-of.ts";
import { revokeCore } from "./stage/revoke-core.ts";

for (const [revoking, status] of [
  ["tree", 403],
  ["orphans", 200],
] as const)
  test(`descendants that create a token get ${status} during a revocation in the mode ${revoking}`, async () => {
    const core = await revokeCore();
    const ancestor = await childOf(core, { policies: ["tok"] });
    const child = await childOf(core, {}, ancestor);
    const grandchild = await childOf(core, {}, child);
    const key = tokenKey(core.thread.idHasher.nameOf(utf8(ancestor)));
    await core.node.turns.during(
      core.thread.transactor.run((transaction) => {
        const entry = transaction.read(tokenRecord, key) ?? assert.fail();
        transaction.write(tokenRecord, key, { ...entry, revoking });
      }),
    );
    for (const token of [child, grandchild])
      assert.equal((await core.post("auth/token/create", {}, token)).status, status);
  });

// The uses of one token are committed in sequence, so a request can wait long for its own.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import { TokenUses } from "#core/tokens/token-uses.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** While a read waits for its use, `change` runs and the secret is replaced. */
async function readDuring(t: TestContext, change: (core: TestCore) => unknown) {
  const core = await aCore({
    engines: [kvEngine],
    mounts: [{ path: "kv/", type: "kv" }],
    policyTexts: { reader: 'path "kv/*" { capabilities = ["read"] }' },
  });
  const { auth } = await core.post("auth/token/create", { policies: ["reader"], num_uses: 1 });
  const { take } = TokenUses.prototype;
  t.mock.method(
    TokenUses.prototype,
    "take",
    async function (this: TokenUses, ...args: Parameters<typeof take>) {
      await change(core);
      await core.post("kv/a", { value: "new" });
      return take.apply(this, args);
    },
  );
  return core.get("kv/a", String(auth?.client_token));
}

test("a limited-use token does not get a secret that was written after its policy changed", async (t) => {
  const text = 'path "other" { capabilities = ["read"] }';
  const policy = { name: "reader", text, version: 2, casRequired: false, modifiedAtMs: 0 };
  const { status } = await readDuring(t, (core) =>
    core.thread.transactor.run((transaction) => writePolicy(transaction, ROOT_NAMESPACE, policy)),
  );
  assert.equal(status, 403);
});

test("a limited-use token that keeps its policy gets the new secret", async (t) => {
  assert.deepEqual((await readDuring(t, () => {})).data, { value: "new" });
});

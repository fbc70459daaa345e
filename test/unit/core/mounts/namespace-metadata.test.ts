import assert from "node:assert/strict";
import { test } from "node:test";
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

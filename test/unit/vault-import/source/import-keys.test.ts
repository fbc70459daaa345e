import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { readImportKeys } from "#vault-import/source/import-keys.ts";

const read = (given: unknown) => readImportKeys(utf8(JSON.stringify(given)));

for (const given of [null, [], { replace: true }, { only: "kv/" }, { shares: [1] }, { since: "false" }])
  test(`a wrong JSON type is an invalid request: ${JSON.stringify(given)}`, () => {
    assert.throws(() => read(given), { code: "invalid_request" });
  });

test("null counts as absent", () => {
  assert.deepEqual(read({ only: null, rename: null, since: true }), { since: true });
});

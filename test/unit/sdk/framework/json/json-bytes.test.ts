import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8Text } from "#lib/base/bytes.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";

test("a secret is left in no memory that the text has outgrown", () => {
  const json = new JsonBytes(8);
  const outgrown = json.text("secret").finish().bytes;
  assert.equal(utf8Text(outgrown), '"secret"');
  assert.equal(utf8Text(json.literal(", and more").finish().bytes), '"secret", and more');
  assert.deepEqual(outgrown, new Uint8Array(8));
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { plainReason } from "#sdk/framework/plain-reason.ts";

test("the words of another server stay readable in every language, in one line and without signs that nobody sees", () => {
  assert.equal(
    plainReason("Zugriff für »app« verweigert\r\n\t 权限不足"),
    "Zugriff für »app« verweigert 权限不足",
  );
  assert.equal(plainReason("a\u001b[31m\u202eb\u2028c"), "a [31m b c");
  assert.equal(plainReason("é".repeat(500)), `${"é".repeat(240)}…`);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { lookedUpToken } from "#apps/agent/login/active-token.ts";

test("an empty lookup response is not a token that never expires", () => {
  assert.throws(() => lookedUpToken("token", undefined), /no TTL/);
});

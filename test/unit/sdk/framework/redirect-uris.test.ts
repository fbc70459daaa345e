import assert from "node:assert/strict";
import { test } from "node:test";
import { isAllowedRedirect } from "#sdk/framework/redirect-uris.ts";

test("does not parse a stored redirect URI with an oversized host", (t) => {
  const oversized = `https://${"密".repeat(600)}/callback`;
  const canParse = t.mock.method(URL, "canParse");
  assert.ok(
    isAllowedRedirect("http://localhost:1234/callback", [oversized, "http://localhost:8250/callback"]),
  );
  assert.ok(!canParse.mock.calls.some((call) => call.arguments[0] === oversized));
});

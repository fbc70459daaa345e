import assert from "node:assert/strict";
import { test } from "node:test";
import { piecesOf, unknownCapabilities } from "#apps/ui/screens/policies/syntax.ts";

const POLICY = `/* "a"
*/ path "secret/*#\\"🔑" { # capabilities = ["x"]
  allowed_parameters = { "capabilities" = ["any"] }
  capabilities = ["read", // "y"
    "raed", "deny"]
}`;

test("coloring keeps every character of an unfinished policy", () => {
  for (let end = 0; end <= POLICY.length; end++) {
    const typed = POLICY.slice(0, end);
    assert.equal(
      piecesOf(typed)
        .map(({ text }) => text)
        .join(""),
      typed,
    );
  }
});

test("a wildcard in a path starts no comment", () => {
  assert.deepEqual(
    piecesOf('path "a/*"#b').map(({ kind }) => kind),
    ["key", "plain", "string", "comment"],
  );
});

test("unknown capabilities are found outside of comments and parameters", () => {
  assert.deepEqual(unknownCapabilities(POLICY), [{ line: 5, name: '"raed"' }]);
});

test("unknown capabilities are found in JSON", () => {
  const policy = JSON.stringify({ path: { a: { capabilities: ["list", "write"], comment: "b" } } });
  assert.deepEqual(unknownCapabilities(policy), [{ line: 1, name: '"write"' }]);
});

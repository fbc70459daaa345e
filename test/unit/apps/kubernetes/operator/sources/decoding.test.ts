import assert from "node:assert/strict";
import { test } from "node:test";
import { decoded } from "#apps/kubernetes/operator/sources/decoding.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";

test("Base64URL accepts padding", () => {
  assert.equal(utf8Text(decoded(utf8("YQ=="), "Base64URL")), "a");
});

test("a value with a million inner equals signs does not block the operator", () => {
  const value = utf8(`${"=".repeat(1e6)}a`);
  assert.equal(decoded(value, "Auto"), value);
});

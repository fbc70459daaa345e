import assert from "node:assert/strict";
import { test } from "node:test";
import { compareKeys } from "#storage/kv-store.ts";

test("keys compare as their UTF-8 bytes do", () => {
  const keys = ["", "a", "a/", "b", "\uffff", "\u{10000}"];
  for (const one of keys)
    for (const other of keys)
      assert.equal(compareKeys(one, other), Buffer.from(one).compare(Buffer.from(other)), `${one}, ${other}`);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { createdMsOf, requireOwnMeta } from "#storage/snapshot/archive-format.ts";

test("the creation time is read if the metadata has a valid one", () => {
  const texts = ['{"Created":"1970-01-01T00:00:05Z"}', '{"Created":"never"}', "{}"];
  assert.deepEqual(texts.map(createdMsOf), [5000, undefined, undefined]);
});

test("metadata must be a JSON object", () => {
  for (const text of ["null", "1", "[]"]) assert.throws(() => requireOwnMeta(text), /not a JSON object/);
});

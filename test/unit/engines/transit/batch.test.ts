import assert from "node:assert/strict";
import { test } from "node:test";
import { BatchReader } from "#engines/transit/batch.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { text } from "#sdk/logical/fields/scalars.ts";

const reader = new BatchReader({ input: text("Input.") });
const read = (items: readonly unknown[]) => reader.read(new RawJson(utf8(JSON.stringify(items, null, 1))));
const large = ["a", "b", "c"].map((letter) => ({ input: letter.repeat(600_000) }));

test("a small batch is read at once", () => {
  assert.ok(Array.isArray(read([{ input: "a" }])));
});

test("a large batch is read in several turns, in order", async () => {
  let hasYielded = false;
  setImmediate(() => {
    hasYielded = true;
  });
  const items = await read(large);
  assert.ok(hasYielded);
  assert.deepEqual(
    items.map(({ values }) => values),
    large,
  );
});

test("an invalid item of a later slice is named by its index", async () => {
  await assert.rejects(async () => read([...large, 1]), /expected an object in \[3\]/);
});

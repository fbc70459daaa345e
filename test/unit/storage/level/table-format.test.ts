import assert from "node:assert/strict";
import { test } from "node:test";
import { damagedBlock } from "#storage/level/table-format.ts";

test("a footer that points past the end of its table is reported as damage", () => {
  const table = new Uint8Array(100);
  const [offset, length] = [7, 127];
  const footer = table.subarray(-48);
  footer.set([offset, length]);
  const magic = Uint8Array.fromHex("57fb808b247547db");
  footer.set(magic, footer.length - magic.length);
  assert.equal(damagedBlock(table), offset);
});

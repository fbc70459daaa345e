import assert from "node:assert/strict";
import { test } from "node:test";
import { trimSpace } from "#lib/templates/text/letters.ts";

test("trimSpace takes linear time for inner spaces", () => {
  const inner = `a${" ".repeat(100_000)}b`;
  const before = process.cpuUsage();
  assert.equal(trimSpace(` \n${inner}\t `), inner);
  assert.ok(process.cpuUsage(before).user < 1_000_000);
  assert.equal(trimSpace(" \n "), "");
});

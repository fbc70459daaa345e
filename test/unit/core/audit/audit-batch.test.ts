import assert from "node:assert/strict";
import { test } from "node:test";
import { isAnyRecorded } from "#core/audit/audit-batch.ts";

test("a device that fails first does not fail an entry that a slower device records", async () => {
  const later = (...results: boolean[]) => isAnyRecorded(results.map(async (result) => result));
  assert.deepEqual([await later(false, true), await later(false, false)], [true, false]);
});

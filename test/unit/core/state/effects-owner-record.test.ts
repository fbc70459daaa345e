import assert from "node:assert/strict";
import { test } from "node:test";
import { isPostponed } from "#core/state/effects-owner-record.ts";

test("a revocation counts as postponed only for an imported record whose key is later than its expiry", () => {
  const imported = { isImported: true, expiresAtMs: 5 } as const;
  assert.deepEqual(
    [isPostponed(imported, 5), isPostponed(imported, 6), isPostponed({ expiresAtMs: 5 }, 6)],
    [false, true, false],
  );
});

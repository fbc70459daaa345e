import assert from "node:assert/strict";
import { test } from "node:test";
import { readEvent } from "#core/activity/activity-event.ts";
import { isAsked } from "#core/activity/activity-query.ts";

const tenancy = { ids: { current: true, child: true }, createdAtMs: 5000 };
const query = {
  namespacePath: "t/",
  tenancy,
  people: [],
  kinds: [],
  sinceMs: 0,
  beforeMs: 10_000,
  limit: 10,
};

for (const [what, id, path, timeMs, isShown] of [
  ["the namespace's own entry is shown, whatever the clock says", "current", "t/", 1000, true],
  ["a former tenant's entry is hidden, whatever the clock says", "former", "t/", 9000, false],
  ["a child's entry is shown", "child", "t/a/", 1000, true],
  ["a deleted child's entry is shown", "deleted", "t/b/", 9000, true],
  ["the entry of a former tenant's child is hidden", "deleted", "t/b/", 1000, false],
] as const)
  test(what, () => {
    const request = { operation: "read", path: "kv/a", namespace: { id, path } };
    const found = readEvent(JSON.stringify({ type: "response", time: new Date(timeMs), request }));
    assert.equal(found && isAsked(found, query, []), isShown);
  });

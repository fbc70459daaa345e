// What an import has brought is known by its version. That must not hold for the data of people.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { earlierImport, IMPORTED_KEY, requireNotOlder } from "#vault-import/staged/earlier-import.ts";

function cacheWith(records: Readonly<Record<string, { version: number; value: unknown }>>): StateCache {
  const read = (_record: unknown, key: string) => records[key] ?? { version: 0, value: undefined };
  return { read } as unknown as StateCache;
}

const imported = { version: 9, value: { clusterId: "old", before: [5] } };

test("records of the last import, and of those that it has added to, are known", () => {
  const cache = cacheWith({ [IMPORTED_KEY]: imported, [CLUSTER_KEY]: { version: 1, value: {} } });
  assert.deepEqual([...(earlierImport(cache, "old")?.versions ?? [])].sort(), [5, 9]);
  assert.equal(earlierImport(cache, "another"), undefined);
});

test("after a restore of a snapshot, which gives all records one version, none is taken for imported", () => {
  const cache = cacheWith({ [IMPORTED_KEY]: imported, [CLUSTER_KEY]: { version: 9, value: {} } });
  assert.equal(earlierImport(cache, "old"), undefined);
});

test("data that is older than the last import is rejected if both have a Raft index", () => {
  assert.throws(() => requireNotOlder({ clusterId: "old", index: 88 }, 87), /index 87.*older.*index 88/);
  requireNotOlder({ clusterId: "old", index: 88 }, 88);
  requireNotOlder({ clusterId: "old", index: 88 }, undefined);
  requireNotOlder({ clusterId: "old" }, 87);
});

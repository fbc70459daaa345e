import assert from "node:assert/strict";
import { test } from "node:test";
import type { DiskSpaceLevel } from "#storage/disk/disk-space.ts";
import { SpaceReclaim } from "#storage/disk/space-reclaim.ts";

const VALUE = new Uint8Array(600_000);

/** Only the key `old` exists. @returns whether a write, and a long pause, lead to a compaction */
function aStore() {
  let [nowMs, compactions] = [0, 0];
  const reclaim = new SpaceReclaim({
    sizeOf: (key) => (key === "old" ? VALUE.length : 0),
    compact: (ended) => {
      compactions++;
      ended();
    },
  });
  return (level: DiskSpaceLevel, key: string, value?: Uint8Array): boolean => {
    const before = compactions;
    reclaim.note(level, [{ key, value }]);
    nowMs += 60_000;
    reclaim.tick(level, nowMs);
    return compactions > before;
  };
}

test("a short disk is compacted once, and again only when that returns space", () => {
  const compacts = aStore();
  assert.equal(compacts("ample", "old"), false);
  assert.deepEqual([compacts("short", "new", VALUE), compacts("short", "new", VALUE)], [true, false]);
  assert.deepEqual([compacts("short", "old"), compacts("short", "old")], [false, true]);
});

test("a fuller disk is compacted after any write, because overwritten records take space too", () => {
  const compacts = aStore();
  assert.deepEqual([compacts("reserved", "old", VALUE), compacts("none", "old", VALUE)], [true, true]);
});

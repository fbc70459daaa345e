import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { LevelDatabase, SNAPSHOT_COUNT_BYTES } from "#storage/level/level-database.ts";
import { Tombstones } from "#storage/level/tombstones.ts";

const KEYS = Array.from({ length: 6000 }, (_, at) => `m/${1000 + at}`);

async function compactedAfterDeleting(keys: readonly string[], hasRoom = true): Promise<string[][]> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-tombstones-"));
  const options = { directory: directory.path, cacheBytes: 1 << 20, mustExist: false };
  const database = await LevelDatabase.open(options, new SharedArrayBuffer(SNAPSHOT_COUNT_BYTES));
  const deletions = keys.map((key) => ({ key, value: undefined }));
  await database.write(
    KEYS.map((key) => ({ key, value: new Uint8Array(1) })),
    (write) => write(),
  );
  await database.write(deletions, (write) => write());
  const ranges: string[][] = [];
  const compact = async (...range: string[]): Promise<boolean> => {
    ranges.push(range);
    // Skips the rest after the compaction.
    void tombstones.close();
    return true;
  };
  const tombstones = new Tombstones(
    { iterator: (walk) => database.iterator(walk), compact },
    async () => hasRoom,
  );
  await tombstones.note(deletions);
  await database.close();
  return ranges;
}

test("a long run of deleted records is compacted between its live neighbors", async () => {
  assert.deepEqual(await compactedAfterDeleting(KEYS.slice(1000, 4000)), [["m/1999", "m/5000"]]);
});

test("deletions among live records cause no compaction", async () => {
  assert.deepEqual(await compactedAfterDeleting(KEYS.filter((_, at) => at % 100 > 0)), []);
});

test("nothing is compacted on a nearly full disk", async () => {
  assert.deepEqual(await compactedAfterDeleting(KEYS, false), []);
});

import "#storage/level/read-protection.ts";
import assert from "node:assert/strict";
import { globSync, mkdtempSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { Level } from "level";
import { findSplitKeys, mayHaveSplitKeys } from "#migrations/disk/split-keys.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { hasNewSplitKey } from "#storage/level/table-order.ts";
import { openAsSoleNode as open } from "#test/level/open-as-sole-node.ts";

const disk = new NodeDisk();
const KEY = "kü";

function aDirectory(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-split-keys-"));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Writes as 0.2.0 did, so that level 1 has `KEY` in two tables. @param last its newest value, if any */
async function split(directory: string, last: string | undefined) {
  const old = new Level(directory, { compression: false }) as Level & {
    compactRange(first: string, last: string): Promise<void>;
  };
  const flush = () => old.compactRange("\0", "\0");
  // A flushed table sinks to level 2 unless it overlaps others.
  for (const keys of [
    ["a", "b"],
    ["y", "z"],
    ["a", "z"],
  ]) {
    for (const key of keys) await old.put(key, "1");
    await flush();
  }
  const snapshot = old.snapshot();
  for (let version = 0; version < 3; version++) await old.put(KEY, "x".repeat(1_100_000));
  await (last === undefined ? old.del(KEY) : old.put(KEY, last));
  await old.compactRange(KEY, KEY);
  await snapshot.close();
  return old;
}

async function valueAfterCompaction(directory: string) {
  await using store = await open(directory);
  const before = store.getRaw(KEY)?.length;
  await store.compact();
  return [before, store.getRaw(KEY)?.length];
}

test("a deleted key that is split across tables stays deleted", async (t) => {
  const directory = aDirectory(t);
  await (await split(directory, undefined)).close();
  assert.deepEqual(await valueAfterCompaction(directory), [undefined, undefined]);
});

test("a key whose newer table has already moved down gets its newest value back", async (t) => {
  const directory = aDirectory(t);
  const old = await split(directory, "new");
  await old.compactRange("a", "a");
  assert.equal((await old.get(KEY))?.length, 1_100_000, "LevelDB returns the old value");
  await old.close();
  assert.deepEqual(await valueAfterCompaction(directory), [3, 3]);
});

test("the search for split keys is repeated only after a rollback", async (t) => {
  const directory = aDirectory(t);
  await (await open(directory)).close();
  assert.equal(mayHaveSplitKeys(disk, directory), false);
  await (await split(directory, undefined)).close();
  assert.equal(mayHaveSplitKeys(disk, directory), true);
});

test("a split key is reported until it is repaired", async (t) => {
  const directory = aDirectory(t);
  await (await split(directory, undefined)).close();
  assert.equal(hasNewSplitKey(disk, directory), true);
  await using _store = await open(directory);
  assert.equal(hasNewSplitKey(disk, directory), false);
});

test("the search skips corrupt and missing tables, so that the node can report and repair them", async (t) => {
  const directory = aDirectory(t);
  await (await split(directory, undefined)).close();
  for (const damage of [(path: string) => truncateSync(path, 60), rmSync]) {
    for (const path of globSync(join(directory, "*.ldb"))) damage(path);
    assert.deepEqual(findSplitKeys(disk, directory), []);
  }
});

test("a repair survives a power failure that loses LevelDB's unsynced log", async (t) => {
  const directory = aDirectory(t);
  const old = await split(directory, "new");
  await old.compactRange("a", "a");
  await old.close();
  await (await open(directory)).close();
  for (const path of globSync(join(directory, "*.log"))) truncateSync(path);
  assert.deepEqual(await valueAfterCompaction(directory), [3, 3]);
});

test("a key in two tables of level 0 is not split", async (t) => {
  const directory = aDirectory(t);
  await using store = await open(directory);
  // The first two tables sink to levels 2 and 1.
  for (let version = 0; version < 4; version++) {
    await store.write([{ key: KEY, value: Uint8Array.of(version) }]);
    await store.flush();
  }
  assert.equal(hasNewSplitKey(disk, directory), false);
});

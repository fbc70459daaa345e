// Damage that LevelDB does not notice while it runs, and compactions that must not look like damage.

import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { findRestartObstacle } from "#storage/level/manifest-damage.ts";
import { hasCorruptTable } from "#storage/level/table-damage.ts";

/** A data directory with two tables. File names are relative to it. */
async function aState(t: TestContext) {
  const data = mkdtempSync(join(tmpdir(), "coffer-running-"));
  t.after(() => rmSync(data, { recursive: true }));
  const directory = join(data, "state");
  await using store = await LevelStore.open({ directory, cacheBytes: 1 << 20, mustExist: false });
  for (const key of ["a", "b"]) {
    await store.write([{ key, value: new Uint8Array(200) }]);
    await store.flush();
  }
  const names = readdirSync(directory).map((name) => join("state", name));
  const [table = "", otherTable = ""] = names.filter((name) => name.endsWith(".ldb"));
  return { data, table, otherTable, manifest: names.find((name) => name.includes("MANIFEST")) ?? "" };
}

function flip(path: string): void {
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.with(20, (bytes[20] ?? 0) ^ 0x10));
}

test("a missing table prevents a restart", async (t) => {
  const { data, table } = await aState(t);
  rmSync(join(data, table));
  assert.equal(findRestartObstacle(data), table);
});

test("a corrupt manifest prevents a restart", async (t) => {
  const { data, manifest } = await aState(t);
  flip(join(data, manifest));
  assert.equal(findRestartObstacle(data), manifest);
});

test("an empty manifest prevents a restart", async (t) => {
  const { data, manifest } = await aState(t);
  writeFileSync(join(data, manifest), "");
  assert.equal(findRestartObstacle(data), manifest);
});

test("a manifest that lost any number of its last bytes is damage", async (t) => {
  const { data, manifest } = await aState(t);
  const bytes = readFileSync(join(data, manifest));
  for (let length = 1; length < bytes.length; length++) {
    writeFileSync(join(data, manifest), bytes.subarray(0, length));
    assert.ok(findRestartObstacle(data), `${length} of ${bytes.length} bytes`);
  }
});

test("an empty CURRENT file prevents a restart", async (t) => {
  const { data } = await aState(t);
  writeFileSync(join(data, "state", "CURRENT"), "");
  assert.equal(findRestartObstacle(data), join("state", "CURRENT"));
});

test("an edit that is still being appended to the manifest is not damage", async (t) => {
  const { data, manifest } = await aState(t);
  appendFileSync(join(data, manifest), Uint8Array.of(1, 2, 3, 4, 50, 0, 1, 9));
  assert.equal(findRestartObstacle(data), undefined);
});

test("a table that a compaction deletes during the check is not damage", async (t) => {
  const { data, table, manifest } = await aState(t);
  const disk = new NodeDisk();
  t.mock.method(disk, "exists", (path: string) => {
    if (path !== join(data, table)) return true;
    writeFileSync(join(data, manifest), "");
    return false;
  });
  assert.equal(findRestartObstacle(data, disk), undefined);
});

test("a missing table is not corruption, so a snapshot can still be saved", async (t) => {
  const { data, table } = await aState(t);
  rmSync(join(data, table));
  assert.equal(await hasCorruptTable({ directory: stateDirectory(data), onDamage: undefined }), false);
});

test("a missing table does not hide a corrupt one", async (t) => {
  const { data, table, otherTable } = await aState(t);
  rmSync(join(data, table));
  flip(join(data, otherTable));
  assert.equal(await hasCorruptTable({ directory: stateDirectory(data), onDamage: undefined }), true);
});

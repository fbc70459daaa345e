// With the patched binding, a read from a damaged table returns the right result or fails.
import assert from "node:assert/strict";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, truncateSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isCorruption } from "#lib/base/is-corruption.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { tablesOf } from "#storage/level/live-tables.ts";
import { findTableDamage } from "#storage/level/table-damage.ts";
import { withoutPatchedBinding as skip } from "#test/level/patched-binding.ts";

const KEYS = Array.from({ length: 40 }, (_, at) => `key/${100 + at}`);
/** The newer table deletes every fourth key. */
const LIVE = KEYS.filter((_, at) => at % 4 !== 0);
const NEW = new Uint8Array(30).fill(2);

/** Two tables: the newer one hides an older value of every key. */
async function aState(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-verified-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const open = () => LevelStore.open({ directory, cacheBytes: 0, blockBytes: 256, mustExist: false });
  await using store = await open();
  await store.write(KEYS.map((key) => ({ key, value: new Uint8Array(30).fill(1) })));
  await store.flush();
  await store.write(KEYS.map((key) => ({ key, value: LIVE.includes(key) ? NEW : undefined })));
  await store.flush();
  const path = tablesOf(new NodeDisk(), directory).tables.at(-1)?.path ?? "";
  return { directory, open, path, table: readFileSync(path) };
}

function overwrite(path: string, at: number, bytes: Uint8Array): void {
  const file = openSync(path, "r+");
  writeSync(file, bytes, 0, bytes.length, at);
  closeSync(file);
}

/** @returns how many reads failed */
async function readAll(store: LevelStore, path: string, where: string): Promise<number> {
  const reads: (readonly [() => unknown, unknown])[] = [
    ...KEYS.map(
      (key) => [() => store.getRaw(key)?.join(), LIVE.includes(key) ? NEW.join() : undefined] as const,
    ),
    [() => store.keys({ prefix: "key/", limit: 1000 }), LIVE],
    // A full page ends before the range does.
    [async () => (await firstPage(store)).map(([key]) => key), LIVE.slice(0, 20)],
  ];
  let failures = 0;
  for (const [read, expected] of reads) {
    try {
      assert.deepEqual(await read(), expected, where);
    } catch (error) {
      if (!isCorruption(error)) throw error;
      assert.ok(error.message.includes(path), `${where}: ${error.message}`);
      failures++;
    }
  }
  return failures;
}

async function firstPage(store: LevelStore) {
  await using records = store.freeze();
  const first = await records.pages({ bytes: 1000, records: 20 })[Symbol.asyncIterator]().next();
  return first.done ? [] : first.value;
}

test("a bit that flips in an open table never changes a result", { skip }, async (t) => {
  const { open, path, table } = await aState(t);
  const random = new SeededRandom(1);
  let failures = 0;
  for (let at = 0; at < table.length; at += 37) {
    await using store = await open();
    assert.deepEqual(store.getRaw("key/101")?.join(), NEW.join());
    overwrite(path, at, Uint8Array.of(table.readUInt8(at) ^ (1 << random.below(8))));
    failures += await readAll(store, path, `byte ${at}`);
    overwrite(path, at, table.subarray(at, at + 1));
  }
  assert.ok(failures > 0);
});

test("damage to a closed table's filter, index or footer never changes a result", { skip }, async (t) => {
  const { open, path, table } = await aState(t);
  for (let at = table.length - 1; at > table.length - 350; at -= 7) {
    overwrite(path, at, Uint8Array.of(table.readUInt8(at) ^ 0xff));
    await using store = await open();
    await readAll(store, path, `byte ${at}`);
    overwrite(path, at, table.subarray(at, at + 1));
  }
});

test("a footer with a huge block size is an error instead of a crash", { skip }, async (t) => {
  const { open, path, table } = await aState(t);
  overwrite(path, table.length - 48, Uint8Array.of(0, 0, 0, ...new Uint8Array(8).fill(0xff), 0x3f));
  await using store = await open();
  assert.ok((await readAll(store, path, "footer")) > 0);
});

test("a table that is truncated while open is an error instead of a crash", { skip }, async (t) => {
  const { open, path } = await aState(t);
  await using store = await open();
  store.getRaw("key/101");
  truncateSync(path, 0);
  assert.ok((await readAll(store, path, "truncated")) > 0);
});

test("a compaction stops at damage instead of giving it a valid checksum", { skip }, async (t) => {
  const { directory, open, path, table } = await aState(t);
  await using store = await open();
  overwrite(path, 5, Uint8Array.of(table.readUInt8(5) ^ 1));
  await store.compact();
  assert.ok(findTableDamage(new NodeDisk(), directory)?.startsWith(path));
  await assert.rejects(store.write([{ key: "a", value: NEW }]), { code: "LEVEL_CORRUPTION" });
});

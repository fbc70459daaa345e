import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { tablesOf } from "#storage/level/live-tables.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";

const PAGE = { bytes: 100_000, records: 7 };
const KEYS = ["a", "b", "c"].flatMap((folder) =>
  Array.from({ length: 20 }, (_, at) => `${folder}/${10 + at}`),
);
const VALUE_BYTES = 10_000;

async function aDatabase(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-record-snapshot-"));
  const open = (options: { isSalvage?: true } = {}) =>
    LevelStore.open({ directory: folder, cacheBytes: 1 << 20, mustExist: false, ...options });
  let database = await open();
  t.after(() => database.close().then(() => rmSync(folder, { recursive: true })));
  const fill = (byte: number) =>
    database.write(KEYS.map((key) => ({ key, value: new Uint8Array(VALUE_BYTES).fill(byte) })));
  await fill(1);
  /** @returns how many versions of each record the tables hold afterward */
  async function overwriteAndCompact() {
    for (const byte of [2, 3, 4]) {
      await fill(byte);
      await database.compact();
    }
    const bytes = tablesOf(new NodeDisk(), folder).tables.reduce(
      (sum, { path }) => sum + statSync(path).size,
      0,
    );
    return Math.round(bytes / (KEYS.length * VALUE_BYTES));
  }
  /** Overwrites the middle of the only table, which holds keys of `b/`. */
  async function corrupt(options: { isSalvage?: true } = {}) {
    await database.compact();
    await database.close();
    const table = join(folder, readdirSync(folder).find((name) => name.endsWith(".ldb")) ?? "");
    writeFileSync(table, readFileSync(table).fill(0xff, 28 * VALUE_BYTES, 33 * VALUE_BYTES));
    database = await open(options);
    return database;
  }
  return { database, overwriteAndCompact, corrupt };
}

const keysOf = (pages: readonly (readonly (readonly [string, Uint8Array])[])[]) =>
  pages.flat().map(([key]) => key);

// google/leveldb#320 needs several versions of a key in the tables of one level.
test("an open view does not make compaction keep old versions", async (t) => {
  const { database, overwriteAndCompact } = await aDatabase(t);
  await using _view = database.freeze();
  assert.equal(await overwriteAndCompact(), 1);
});

test("a scan in progress does not make compaction keep old versions", async (t) => {
  const { database, overwriteAndCompact } = await aDatabase(t);
  for await (const _page of database.rawPages("")) {
    assert.equal(await overwriteAndCompact(), 1);
    break;
  }
});

test("a view keeps its records through later writes, deletes and compactions", async (t) => {
  const { database, overwriteAndCompact } = await aDatabase(t);
  await using view = database.freeze();
  await database.write([{ key: "b/new", value: Uint8Array.of(9) }]);
  await overwriteAndCompact();
  await database.write([{ key: "a/10", value: undefined }]);
  for (const _pass of [1, 2]) {
    const records = (await Array.fromAsync(view.pages())).flat();
    assert.deepEqual(
      records.map(([key, value]) => [key, value[0]]),
      KEYS.map((key) => [key, 1]),
    );
  }
});

test("concurrent readers of one view each get their own records", async (t) => {
  const { database } = await aDatabase(t);
  await using view = database.freeze();
  const [all, some, found, absent, beyond] = await Promise.all([
    Array.fromAsync(view.pages(PAGE)),
    Array.fromAsync(view.pagesWithout(PAGE, ["a/"])),
    view.getRaw("c/15"),
    view.getRaw("b/1"),
    view.getRaw("z"),
  ]);
  assert.deepEqual(keysOf(all), KEYS);
  assert.deepEqual(keysOf(some), KEYS.slice(20));
  assert.deepEqual([found?.length, absent, beyond], [VALUE_BYTES, undefined, undefined]);
  assert.equal(Math.max(...all.map((page) => page.length)), PAGE.records);
});

test("a view skips the records with some prefixes, and reads at most a page of each", async (t) => {
  const { database } = await aDatabase(t);
  await using view = database.freeze();
  const size = { ...PAGE, records: 3 };
  const pages = await Array.fromAsync(view.pagesWithout(size, ["a/", "c/", "d/"]));
  assert.deepEqual(keysOf(pages), KEYS.slice(20, 40));
  assert.equal(pages.length, 1 + Math.ceil(20 / size.records));
  assert.deepEqual(keysOf(await Array.fromAsync(view.pagesWithout(size, []))), KEYS);
});

test("a view finds the records that existed under unsorted keys", async (t) => {
  const { database } = await aDatabase(t);
  await database.write(["d/\uffff", "d/😀"].map((key) => ({ key, value: new Uint8Array(60_000) })));
  await using view = database.freeze();
  await database.write([{ key: "b/17", value: undefined }]);
  await database.write([{ key: "b/new", value: Uint8Array.of(9) }]);
  const present = ["a/10", "a/11", "b/17", "c/29", "d/\uffff", "d/😀"];
  const found = await view.find(["z", "b/new", "0", ...present.toReversed(), "b/1"]);
  assert.deepEqual([...found.keys()], present);
});

test("a closed view fails instead of ending early", async (t) => {
  const { database } = await aDatabase(t);
  const view = database.freeze();
  await view.close();
  await assert.rejects(Array.fromAsync(view.pages()), { code: "LEVEL_ITERATOR_NOT_OPEN" });
});

const READS: Record<string, (view: RecordSnapshot) => Promise<unknown>> = {
  "all records": (view) => Array.fromAsync(view.pages(PAGE)),
  "all but some prefixes": (view) => Array.fromAsync(view.pagesWithout(PAGE, ["a/", "c/"])),
  "one key": (view) => view.getRaw("b/20"),
};

for (const [name, read] of Object.entries(READS))
  test(`reading ${name} from a corrupt table fails instead of omitting records`, async (t) => {
    const { corrupt } = await aDatabase(t);
    const database = await corrupt();
    await using view = database.freeze();
    await assert.rejects(read(view), { code: "LEVEL_CORRUPTION" });
  });

test("salvaging a corrupt table returns the records before and after the damage", async (t) => {
  const { corrupt } = await aDatabase(t);
  const database = await corrupt({ isSalvage: true });
  await using view = database.freeze();
  const isIntact = (key: string) => !key.startsWith("b/");
  for (const _pass of ["size", "content"])
    assert.deepEqual(
      keysOf(await Array.fromAsync(view.salvagedPages())).filter(isIntact),
      KEYS.filter(isIntact),
    );
});

test("salvaging returns all records of an intact database, and fails on errors other than corruption", async (t) => {
  const view = (await aDatabase(t)).database.freeze();
  assert.deepEqual(keysOf(await Array.fromAsync(view.salvagedPages())), KEYS);
  await view.close();
  await assert.rejects(Array.fromAsync(view.salvagedPages()), { code: "LEVEL_ITERATOR_NOT_OPEN" });
});

for (const source of ["the store", "a view"])
  test(`reads of ${source} that fail on a corrupt table report the damage`, async (t) => {
    const database = await (await aDatabase(t)).corrupt();
    const onDamage = t.mock.fn();
    database.onDamage = onDamage;
    await using view = await database.snapshot();
    const reader = source === "a view" ? view : database;
    assert.throws(() => reader.get("b/20"), { code: "LEVEL_CORRUPTION" });
    for (const list of ["keys", "entries", "children"] as const)
      await assert.rejects(reader[list]({ prefix: "b/", limit: 100 }), { code: "LEVEL_CORRUPTION" }, list);
    assert.equal(onDamage.mock.callCount(), 4);
  });

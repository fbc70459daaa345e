// Whatever letters a name is made of, it is found below its prefix and nothing else is.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { endOfPrefix, entryPages, valueBytesOf } from "#storage/kv-store.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";

const LAST = "\u{10ffff}";
/** In the order of their bytes. */
const NAMES = ["a", "a0", "z", "\ud7ff", "\ue000", "\uffff", "\u{10000}", LAST, `${LAST}${LAST}`, `${LAST}x`];

let folder: string;
let store: LevelStore;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), "coffer-ranges-"));
  store = await LevelStore.open({ directory: join(folder, "db"), cacheBytes: 1 << 20, mustExist: false });
  const value = encodeStored(1, new Uint8Array(ELEMENT_BYTES), new Uint8Array(1));
  const keys = [...NAMES.flatMap((name) => [`p/${name}`, `p/${name}/below`]), "p", "p0", "q/a"];
  await store.write(keys.map((key) => ({ key, value })));
});
after(async () => {
  await store.close();
  rmSync(folder, { recursive: true });
});

test("keys, entries and children below a prefix are all there", async () => {
  const bytesOf = (text: string) => Buffer.from(text);
  const keys = NAMES.flatMap((name) => [`p/${name}`, `p/${name}/below`]).sort((a, b) =>
    Buffer.compare(bytesOf(a), bytesOf(b)),
  );
  const range = { prefix: "p/", limit: 1000 };
  assert.deepEqual(await store.keys(range), keys);
  assert.deepEqual(
    (await store.entries(range)).map(([key]) => key),
    keys,
  );
  const children = await store.children(range);
  assert.deepEqual(new Set(children), new Set(NAMES.flatMap((name) => [name, `${name}/`])));
  assert.deepEqual(await store.keys({ prefix: `p/${LAST}/`, limit: 10 }), [`p/${LAST}/below`]);
});

test("children after a path into a folder do not depend on the names in that folder", async () => {
  const next = (after: string) => store.children({ prefix: "p/", after, limit: 1 });
  assert.deepEqual([await next("a/a"), await next("a/a/"), await next("a/z")], [["a0"], ["a0"], ["a0"]]);
});

for (const [count, bytes] of [
  [0, 1],
  [1000, 1],
  [1200, 3000],
  [8, 900_000],
] as const) {
  test(`pages of ${count} records of ${bytes} bytes are complete, and limited by count and size`, async () => {
    const prefix = `pages/${count}/`;
    const keys = Array.from({ length: count }, (_, at) => prefix + String(at).padStart(4, "0"));
    const value = encodeStored(1, new Uint8Array(ELEMENT_BYTES), new Uint8Array(bytes));
    await store.write(keys.map((key) => ({ key, value })));
    const pages = await Array.fromAsync(entryPages(store, { prefix, limit: 500 }));
    assert.deepEqual(
      pages.flatMap(({ entries }) => entries.map(([key]) => key)),
      keys,
    );
    for (const { entries } of pages) assert.ok(entries.length <= 500 && valueBytesOf(entries) < 2 ** 21);
  });
}

test("the end of a prefix lies behind all that begin with it, and before the next", () => {
  const cases: [string, string | undefined][] = [
    ["p/", "p0"],
    ["", undefined],
    [LAST, undefined],
    [`a${LAST}${LAST}`, "b"],
    ["a\ud7ff", "a\ue000"],
    ["\uffff", "\u{10000}"],
  ];
  for (const [prefix, end] of cases) assert.equal(endOfPrefix(prefix), end, JSON.stringify(prefix));
});

test("paging through children one by one returns each key and folder once", async () => {
  const all = await store.children({ prefix: "p/", limit: 1000 });
  for (const [at, after] of all.entries())
    assert.deepEqual(await store.children({ prefix: "p/", after, limit: 1 }), all.slice(at + 1, at + 2));
});

test("children after a folder with an empty name do not repeat that folder", async () => {
  const value = encodeStored(1, new Uint8Array(ELEMENT_BYTES), new Uint8Array(1));
  await store.write(["r//a", "r/b"].map((key) => ({ key, value })));
  assert.deepEqual(await store.children({ prefix: "r/", after: "/", limit: 1 }), ["b"]);
});

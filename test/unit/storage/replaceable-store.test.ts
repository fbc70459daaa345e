import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { LevelStore } from "#storage/level/level-store.ts";
import { ReplaceableStore } from "#storage/replaceable-store.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-replaceable-"));
after(() => rmSync(folder, { recursive: true }));

async function storeOf(name: string, keys: readonly string[]): Promise<LevelStore> {
  const store = await LevelStore.open({
    directory: join(folder, name),
    cacheBytes: 1 << 20,
    mustExist: false,
  });
  await store.write(keys.map((key) => ({ key, value: new Uint8Array(8) })));
  return store;
}

test("who lists a state while another takes its place gets the names that are there then", async () => {
  const many = Array.from({ length: 5000 }, (_, at) => `names/${at}`);
  const store = new ReplaceableStore(await storeOf("before", many));
  const next = await storeOf("next", ["names/a", "names/b"]);
  const range = { prefix: "names/", limit: 10_000 };
  const listed = store.children(range);
  await store.replace(next).close();
  assert.deepEqual(await listed, ["a", "b"]);
  await next.close();
  await assert.rejects(store.children(range), /not open/);
});

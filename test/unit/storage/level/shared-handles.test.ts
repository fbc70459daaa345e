import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { LevelStore } from "#storage/level/level-store.ts";
import { openShared } from "#storage/level/shared-handles.ts";

test("a store stays readable after its first handle has closed", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "coffer-shared-handles-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const options = { directory, cacheBytes: 1 << 20, mustExist: false };
  const first = await LevelStore.open(options);
  await first.write([{ key: "a", value: Uint8Array.of(1) }]);
  await first.flush();
  await using second = await LevelStore.open(options);
  await first.close();
  assert.equal(second.getRaw("a")?.[0], 1);
});

test("the first handle closes last, and a failed open does not count", { timeout: 30_000 }, async () => {
  const closed: string[] = [];
  const open = (name: string) =>
    openShared("order", async () => ({ close: async () => void closed.push(name) }));
  await assert.rejects(openShared("order", () => Promise.reject(new Error("damaged"))));
  const [first, second] = await Promise.all([open("first"), open("second")]);
  await first.close();
  const third = await open("third");
  await second.close();
  await third.close();
  while (closed.length < 3) await setTimeout(50);
  await (await open("next")).close();
  assert.deepEqual(closed, ["second", "third", "first", "next"]);
});

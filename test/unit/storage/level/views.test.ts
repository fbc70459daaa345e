import "#storage/level/read-protection.ts";
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Level } from "level";
import { LevelStore } from "#storage/level/level-store.ts";
import { ByteRing } from "#storage/level/views/byte-ring.ts";
import { LevelView } from "#storage/level/views/level-view.ts";
import { UndoJournal } from "#storage/level/views/undo-journal.ts";
import { stored } from "#test/level/store-model.ts";

const ALL = { prefix: "", limit: 1000 };

async function aStore(t: TestContext, keyBytes = 1000) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-views-"));
  const memory = LevelStore.memory(UndoJournal.memory({ keyBytes, valueBytes: 1000 }));
  const opening = LevelStore.open({ directory, memory, cacheBytes: 1 << 20, mustExist: false });
  t.after(async () => {
    await (await opening.catch(() => {}))?.close();
    rmSync(directory, { recursive: true });
  });
  const store = await opening;
  const put = (key: string, version: number, bytes = 0) =>
    store.write([{ key, value: stored(version, bytes) }]);
  return { store, put, snapshots: new Int32Array(memory.snapshots) };
}

test("overlapping views keep their own moments while the journal wraps around", async (t) => {
  const { store, put } = await aStore(t);
  const views = [];
  for (let version = 1; version <= 200; version++) {
    await put("a", version, 13);
    views.push({ view: await store.snapshot(), version });
    for (const one of views) assert.equal(one.view.get("a")?.version, one.version);
    if (views.length > 5) await views.shift()?.view[Symbol.asyncDispose]();
  }
});

test("a view lists records in pages after all of them were deleted", async (t) => {
  const { store } = await aStore(t, 10_000);
  const keys = Array.from({ length: 200 }, (_, at) => `${100 + at}/a`);
  await store.write(keys.map((key) => ({ key, value: stored(1) })));
  await using view = await store.snapshot();
  await store.write(keys.map((key) => ({ key, value: undefined })));
  assert.deepEqual(await view.keys({ prefix: "", after: "110/a", limit: 3 }), keys.slice(11, 14));
  assert.deepEqual(
    await view.children(ALL),
    keys.map((key) => key.slice(0, -1)),
  );
});

test("large writes fail only the reads of values that the journal has lost", async (t) => {
  const { store, put } = await aStore(t);
  await Promise.all([put("large", 1, 600), put("other", 1)]);
  await using view = await store.snapshot();
  await Promise.all([put("large", 2, 600), put("large", 3, 600), put("new", 3)]);
  assert.throws(() => view.get("large"), { code: "not_executed" });
  assert.deepEqual([await view.keys(ALL), view.get("other")?.version], [["large", "other"], 1]);
});

test("a view that the journal no longer covers fails, and a newer one continues", async (t) => {
  const { store, put } = await aStore(t);
  await using old = await store.snapshot();
  for (let version = 1; version <= 70; version++) await put("a", version);
  await using recent = await store.snapshot();
  await put("a", 71);
  await assert.rejects(old.keys(ALL), { code: "not_executed", message: /MiB of keys/ });
  assert.equal(recent.get("a")?.version, 70);
});

test("neither a batch nor a flush starts while another thread holds a snapshot", async (t) => {
  const { store, put, snapshots } = await aStore(t);
  const prototype = Level.prototype as unknown as Record<"batch" | "compactRange", () => unknown>;
  for (const [name, start] of [
    ["batch", () => put("a", 1)],
    ["compactRange", () => store.flush()],
  ] as const) {
    const { mock } = t.mock.method(prototype, name);
    snapshots[0] = 1;
    const done = start();
    for (let read = 0; read < 10; read++) await store.keys(ALL);
    const early = mock.callCount();
    snapshots[0] = 0;
    await done;
    assert.deepEqual([early, mock.callCount()], [0, 1]);
  }
});

test("another version of the native binding is rejected", async (t) => {
  t.mock.property(createRequire(import.meta.url)("classic-level/package.json"), "version", "3.0.1");
  await assert.rejects(aStore(t), /classic-level 3\.0\.1 is installed/);
});

test("a binding that releases snapshots late is rejected", async (t) => {
  const { snapshot } = Level.prototype;
  t.mock.method(Level.prototype, "snapshot", function (this: Level) {
    const opened = snapshot.call(this);
    const close = opened.close.bind(opened);
    return Object.assign(opened, { close: () => Promise.resolve().then(close) });
  });
  await assert.rejects(aStore(t), /does not release snapshots as expected/);
});

test("a binding whose iterators open their own snapshots is rejected", async (t) => {
  const { iterator } = Level.prototype;
  t.mock.method(Level.prototype, "iterator", function (this: Level) {
    return iterator.call(this, {});
  });
  await assert.rejects(aStore(t), /does not release snapshots as expected/);
});

test("a view waits for a batch whose previous values were not recorded", async () => {
  const journal = new UndoJournal(UndoJournal.memory({ keyBytes: 100, valueBytes: 100 }));
  const steps: string[] = [];
  const write = async (): Promise<void> => void steps.push(await setImmediate("written"));
  await Promise.all([journal.write(() => [], write), journal.subscribe().then(() => steps.push("opened"))]);
  assert.deepEqual(steps, ["written", "opened"]);
});

test("a view sees nothing of earlier views after writes that no view observed", async (t) => {
  const { store, put } = await aStore(t);
  for (const version of [10, 20, 30]) {
    await put("a", version);
    await using view = await store.snapshot();
    await put("a", version + 1);
    assert.equal(view.get("a")?.version, version);
  }
});

test("a view lists a key that only an older view must undo", async (t) => {
  const { store, put } = await aStore(t);
  await using older = await store.snapshot();
  await put("a", 1);
  await using newer = await store.snapshot();
  assert.deepEqual([await older.keys(ALL), await newer.keys(ALL)], [[], ["a"]]);
});

test("a view reads past whole pages of records that were created after it", async (t) => {
  const { store, put } = await aStore(t);
  await put("z", 1);
  await using view = await store.snapshot();
  for (const key of ["a", "b", "c"]) await put(key, 2);
  assert.deepEqual(await view.keys({ prefix: "", limit: 1 }), ["z"]);
});

test("restored values count toward the size of a view's page", async (t) => {
  const { store, put } = await aStore(t);
  for (const key of ["a", "b", "c"]) await put(key, 1, 100);
  await using view = await store.snapshot();
  await store.write(["a", "b", "c"].map((key) => ({ key, value: undefined })));
  assert.ok(view instanceof LevelView);
  const iterator = view.iterator({ from: "", readBytes: 50 });
  const page = await iterator.nextv(10);
  await iterator.close();
  assert.equal(page.length, 1);
});

test("the journal's ring holds a value of exactly its capacity", () => {
  const ring = new ByteRing(ByteRing.memory(4));
  ring.append(Buffer.from("x"));
  assert.equal(ring.read(ring.append(Buffer.from("abcd")), 4)?.toString(), "abcd");
});

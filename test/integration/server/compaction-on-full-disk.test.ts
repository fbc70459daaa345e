// The state store on a real volume that has no room for its tables.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { sizeOfFiles } from "#storage/disk/free-bytes.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { Ext4Volumes } from "#test/ext4-volumes.ts";
import { withoutPatchedBinding as skip } from "#test/level/patched-binding.ts";
import { until } from "#test/until.ts";

const MIB = 1024 * 1024;
const VALUE = randomBytes(64 * 1024);

test("a flush that finds no space completes once there is some", { skip }, (t) =>
  onVolume(t, async (store, volumes) => {
    await store.write(table(0));
    volumes.fill(MIB);
    const flushing = store.flush();
    await until("the flush has failed", () => hasLackedSpace(store));
    await store.write([{ key: "small", value: VALUE }]);
    volumes.removeForeignFiles();
    await flushing;
    assert.ok((await sizeOfFiles(store.directory, ".ldb")) > 6 * MIB);
  }),
);

test("a flush that cannot create its files fails, so that no checkpoint relies on it", (t) =>
  onVolume(t, async (store, volumes) => {
    await store.write(table(0));
    volumes.takeInodes();
    await assert.rejects(store.flush(), isNoSpace);
    volumes.removeForeignFiles();
    await store.flush();
    assert.ok((await sizeOfFiles(store.directory, ".ldb")) > 6 * MIB);
  }));

test("a compaction that finds no space returns what it took, and writes continue", { skip }, (t) =>
  onVolume(t, async (store, volumes) => {
    await writeTables(store, 3);
    const before = await sizeOfFiles(store.directory, ".ldb");
    volumes.fill(5 * MIB);
    await store.compact();
    assert.ok(hasLackedSpace(store));
    assert.equal(await sizeOfFiles(store.directory, ".ldb"), before);
    await store.write([{ key: "later", value: VALUE }]);
    assert.deepEqual(store.getRaw("later"), VALUE);
  }),
);

test("deletes and flushes continue while no compaction fits", { skip }, (t) =>
  onVolume(t, async (store, volumes) => {
    await writeTables(store, 3);
    volumes.fill(3 * MIB);
    for (let round = 0; round < 16; round++) {
      await store.write([`100/${round}`, "last"].map((key) => ({ key, value: undefined })));
      await store.flush();
    }
    assert.ok(store.hasCompactionBacklog);
    assert.equal(store.getRaw("last"), undefined);
  }),
);

test("a compaction with little room proceeds in steps, and keeps the newest versions", { skip }, (t) =>
  onVolume(t, async (store, volumes) => {
    await writeTables(store, 5);
    const deleted = [0, 1].flatMap(table).map(({ key }) => ({ key, value: undefined }));
    await store.write(deleted);
    volumes.fill(24 * MIB);
    await store.compact();
    assert.ok((await sizeOfFiles(store.directory, ".ldb")) < 20 * MIB);
    assert.deepEqual(
      [0, 1, 2, 3, 4].map((number) => table(number).filter(({ key }) => store.getRaw(key)).length),
      [0, 0, 100, 100, 100],
    );
    assert.equal(store.getRaw("last")?.[0], 4);
  }),
);

async function onVolume(t: TestContext, run: (store: LevelStore, volumes: Ext4Volumes) => Promise<void>) {
  using volumes = new Ext4Volumes(["data"], 128, 256);
  if (!volumes.areMounted) return t.skip("needs the right to mount");
  const directory = join(volumes.folder, "data", "state");
  await using store = await LevelStore.open({
    directory,
    cacheBytes: MIB,
    mustExist: false,
    isNodeState: true,
  });
  await run(store, volumes);
}

/** About 6 MiB. All tables overlap. */
function table(number: number) {
  return Array.from({ length: 100 }, (_, at) => ({ key: `${100 + at}/${number}`, value: VALUE }));
}

async function writeTables(store: LevelStore, count: number): Promise<void> {
  for (let number = 0; number < count; number++) {
    await store.write([...table(number), { key: "last", value: Uint8Array.of(number) }]);
    await store.flush();
  }
}

function hasLackedSpace({ directory }: LevelStore): boolean {
  return readFileSync(join(directory, "LOG"), "utf8").includes("No space left on device");
}

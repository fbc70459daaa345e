import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { corruptTables, type Region } from "#apps/chaos/local/faults/corrupt-tables.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { damagedBlock, recordsIn } from "#storage/level/table-format.ts";
import { STORED_HEADER_BYTES } from "#storage/state/stored-value.ts";

/** @returns the table of one record, whose value is a single zero, after the fault */
async function corrupted(region: Region): Promise<Uint8Array> {
  using data = mkdtempDisposableSync(join(tmpdir(), "coffer-corrupt-"));
  const directory = stateDirectory(data.path);
  await using store = await LevelStore.open({ directory, cacheBytes: 1024, mustExist: false });
  await store.write([{ key: "key", value: new Uint8Array(STORED_HEADER_BYTES + 1) }]);
  await store.flush();
  const [path = ""] = corruptTables(data.path, region, new SeededRandom(1));
  return readFileSync(path);
}

for (const region of ["anywhere", "values"] as const)
  test(`the fault breaks a checksum of a live table: ${region}`, async () => {
    assert.notEqual(damagedBlock(await corrupted(region)), undefined);
  });

test("damage to values spares keys and headers", async () => {
  const records = [...recordsIn(await corrupted("values"))].map(([key, value]) => [
    key.slice(0, -8),
    ...value,
  ]);
  assert.deepEqual(records, [["key", ...new Uint8Array(STORED_HEADER_BYTES), 0xff]]);
});

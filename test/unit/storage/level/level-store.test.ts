import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { elementOf, encodeStored } from "#storage/state/stored-value.ts";

test("a changed, truncated or misplaced record is reported as damage, and an intact or absent one is not", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-record-"));
  await using store = await LevelStore.open({ directory: directory.path, cacheBytes: 0, mustExist: false });
  const isReported = async (key: string, value: Uint8Array | undefined): Promise<boolean> => {
    const reasons: string[] = [];
    store.onDamage = (reason) => reasons.push(reason);
    await store.write([{ key, value }]);
    store.checkRecord(key);
    return reasons.length > 0;
  };
  const record = encodeStored(7, elementOf("a", 7, utf8("value")), utf8("value"));
  for (const value of [record, undefined]) assert.equal(await isReported("a", value), false);
  assert.equal(await isReported("b", record), true);
  // The layout, the version, the hash and the value.
  for (const at of [0, 7, 8, record.length - 1]) {
    assert.equal(await isReported("a", record.with(at, (record[at] ?? 0) ^ 1)), true, `byte ${at}`);
    assert.equal(await isReported("a", record.subarray(0, at)), true, `${at} bytes`);
  }
});

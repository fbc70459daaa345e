import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { elementOf, encodeStored } from "#storage/state/stored-value.ts";
import { StateDamageError } from "#storage/storage-errors.ts";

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

test("a node's state is never created by a reader, and one without its manifest is damaged", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-record-"));
  const open = () => LevelStore.openNodeState(directory.path, 0, LevelStore.memory());
  await assert.rejects(open(), { name: "Error", message: /does not exist/ });
  writeFileSync(join(directory.path, "CURRENT"), "MANIFEST-000002\n");
  await assert.rejects(open(), StateDamageError);
});

test("a verified copy fails and reports damage if a record is changed, missing or outdated", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-record-"));
  await using store = await LevelStore.open({ directory: directory.path, cacheBytes: 0, mustExist: false });
  const copy = async () => {
    await using view = store.freeze();
    return (await Array.fromAsync(view.intactPages())).flat();
  };
  assert.deepEqual(await copy(), []);
  const data = encodePayload({ origin: 1, sequence: 1, sentAtMs: 1 }, [{ key: "a", value: utf8("new") }]);
  await (await StateMachine.open(store)).apply([{ index: 1, term: 1, data }]);
  assert.deepEqual(await copy(), (await Array.fromAsync(store.rawPages(""))).flat());
  for (const [value, reason] of [
    [store.getRaw("a")?.with(-1, 0), "a record does not match its hash"],
    [undefined, "records are missing or outdated"],
    [encodeStored(1, elementOf("a", 1, utf8("old")), utf8("old")), "records are missing or outdated"],
  ] as const) {
    const reasons: string[] = [];
    store.onDamage = (one) => reasons.push(one);
    await store.write([{ key: "a", value }]);
    await assert.rejects(copy(), StateDamageError);
    assert.deepEqual(reasons, [reason]);
  }
});

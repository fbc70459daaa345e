import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { LostRecordError, UncertainWriteError } from "#storage/shared-log/confirmed-writes.ts";
import { LEASE_TIMES, LogParts } from "#test/shared-store/log-parts.ts";

const [OLD, OURS, THEIRS] = [utf8("old"), utf8("ours"), utf8("theirs")];

test("a conditional write succeeds only if the store has its value afterward", async () => {
  for (const [kind, stored, isWritten] of [
    ["create", undefined, true],
    ["create", OURS, true],
    ["create", THEIRS, false],
    ["replace", OLD, true],
    ["replace", OURS, true],
    ["replace", THEIRS, false],
    ["replace", undefined, false],
  ] as const) {
    const { records, access } = new LogParts();
    if (stored) records.set("key", stored);
    const write =
      kind === "create" ? access.writes.create("key", OURS) : access.writes.replace("key", OLD, OURS);
    assert.deepEqual([await write, records.get("key")], [isWritten, isWritten ? OURS : stored]);
  }
});

test("a write whose response was lost is confirmed by its retry", async () => {
  const { store, access } = new LogParts();
  store.faults = 1;
  const write = access.writes.create("key", OURS);
  store.faults = 0;
  assert.equal(await write, true);
  assert.doesNotThrow(() => access.health.requireWorking());
});

test("a write is retried for one lease duration, and is then uncertain", async () => {
  const node = new LogParts();
  node.nowMs = 5000;
  node.store.isCutOff = true;
  await assert.rejects(node.access.writes.create("key", OURS), UncertainWriteError);
  assert.equal(node.nowMs, 5000 + LEASE_TIMES.durationMs);
  assert.throws(() => node.access.health.requireWorking(), /connection was lost/);
});

test("a missing or changed predecessor is reported, even if the store executed the write", async () => {
  for (const isTransactional of [true, false]) {
    for (const stored of [undefined, THEIRS]) {
      const { records, store, access } = new LogParts();
      store.isTransactional = isTransactional;
      if (stored) records.set("first", stored);
      await assert.rejects(
        access.writes.create("second", OURS, { key: "first", value: OLD }),
        LostRecordError,
      );
    }
  }
});

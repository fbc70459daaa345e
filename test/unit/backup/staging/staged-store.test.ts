import assert from "node:assert/strict";
import { test } from "node:test";
import { StagedStore } from "#backup/staging/staged-store.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { CHANGE_RING_BYTES, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { MemoryStore } from "#test/core-harness/memory-store.ts";

test("the only thread of a leader serves others while it converts", async () => {
  let nowMs = 0;
  const store = new StagedStore({
    staged: new MemoryStore() as unknown as LevelStore,
    live: new MemoryStore(),
    changes: new ChangeRingWriter(new SharedArrayBuffer(CHANGE_RING_BYTES)),
    firstVersion: 1,
    monotonicMs: () => nowMs,
  });
  let [isOver, servedAtMs, longestMs] = [false, 0, 0];
  const serve = (): void => {
    longestMs = Math.max(longestMs, nowMs - servedAtMs);
    servedAtMs = nowMs;
    if (!isOver) setImmediate(serve);
  };
  setImmediate(serve);
  for (let at = 0; at < 200; at++) {
    await store.propose({
      epoch: 1,
      checks: [],
      writes: [{ key: `logical/${at}`, value: utf8("a") }],
    } as never);
    nowMs += 3;
  }
  isOver = true;
  assert.ok(longestMs > 0 && longestMs <= 15, `${longestMs} ms`);
});

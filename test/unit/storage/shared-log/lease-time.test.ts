// Followers take log time from the lease.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { LeaseHolder } from "#storage/shared-log/lease-holder.ts";
import { type LeaseRecord, timeNoteOf } from "#storage/shared-log/lease-record.ts";

test("the holder renews its lease early if log time has jumped, and only then", async () => {
  const now = { monotonicMs: 0, logTimeMs: 0 };
  const written = async () => true;
  const holder = new LeaseHolder({
    id: 1,
    access: {
      leaseTimes: { durationMs: 10_000, renewalMs: 5000 },
      nowMs: () => now.monotonicMs,
      writes: { create: written, replace: written },
      request: (write: Promise<boolean>, done: () => void) => write.then(done),
      pollNow() {},
      after() {},
    } as never,
    time: () => ({ logTimeMs: now.logTimeMs }),
    applied: () => 0,
    opened: () => undefined,
    lastTerm: () => 1,
    extended() {},
    lost: assert.fail,
  });
  holder.acquire({ clusterId: "c", lineageId: "l" }, () => {});
  const stored = [];
  for (const logTimeMs of [2000, 60_000, 60_500]) {
    await setImmediate();
    Object.assign(now, { monotonicMs: 2000, logTimeMs });
    holder.tick();
    await holder.settled();
    stored.push(holder.lease.record?.logTimeMs);
  }
  assert.deepEqual(stored, [0, 60_000, 60_000]);
});

test("the time with which a node has acquired the lease may lack an outage", () => {
  const isWarm = (term: number) =>
    timeNoteOf({ term: 3, logTimeMs: 1, opened: { term, index: 1 } } as LeaseRecord, true).isLogTimeWarm;
  assert.deepEqual([isWarm(2), isWarm(3)], [false, true]);
});

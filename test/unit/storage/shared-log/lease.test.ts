import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { Lease } from "#storage/shared-log/lease.ts";
import { decodeLease, type LeaseRecord } from "#storage/shared-log/lease-record.ts";
import { aLease, LEASE_TIMES } from "#test/shared-store/log-parts.ts";

/** As node 1 read it at 100 ms. */
function seen(changes: Partial<LeaseRecord> = {}): Lease {
  const lease = new Lease(1, LEASE_TIMES);
  lease.read(aLease(changes), 100);
  return lease;
}

test("a lease is free 4 percent after its end, and a released one goes to the successor first", () => {
  for (const [changes, freeAtMs, leader] of [
    [{}, 1140, 2],
    [{ durationMs: 5000 }, 5300, 2],
    [{ holder: 1 }, 100, 0],
    [{ isReleased: true }, 100, 0],
    [{ isReleased: true, successor: 1 }, 100, 0],
    [{ isReleased: true, successor: 3 }, 600, 0],
    [{ isReleased: true, successor: 3, holder: 1 }, 600, 0],
  ] as const) {
    const lease = seen(changes);
    const name = JSON.stringify(changes);
    if (freeAtMs > 100) assert.equal(lease.isFree(freeAtMs - 1), false, name);
    assert.equal(lease.isFree(freeAtMs), true, name);
    assert.deepEqual([lease.leaderAt(freeAtMs - 1), lease.leaderAt(freeAtMs)], [leader, 0], name);
    assert.equal(lease.isValid(100), false, "reading a lease does not acquire it");
  }
});

test("the holder measures its lease from the start of the write", () => {
  const lease = seen();
  lease.written(lease.next({}), 200);
  assert.deepEqual([lease.isRenewalDue(449), lease.isRenewalDue(450)], [false, true]);
  assert.deepEqual([lease.isValid(1199), lease.isValid(1200)], [true, false]);
  lease.written(lease.next({ isReleased: true }), 300);
  assert.equal(lease.isValid(300), false);
});

test("a renewal restarts the wait, from the leader's note only if that names the same renewal", () => {
  for (const [term, beat, freeAtMs] of [
    [5, 2, 1340],
    [5, 1, 1540],
    [4, 2, 1540],
  ] as const) {
    const lease = seen();
    const news = { id: 2, term, beat, applied: 10, beatAtMs: 300, atMs: 400 };
    assert.equal(lease.read(aLease({ beat: 2 }), 500, news), true);
    assert.equal(lease.read(aLease({ beat: 2 }), 900), false);
    assert.deepEqual([lease.isFree(freeAtMs - 1), lease.isFree(freeAtMs)], [false, true]);
  }
});

test("a store that was rolled back does not lower the known term", () => {
  for (const [changes, isBehind, term] of [
    [{ beat: 8 }, true, 5],
    [{ beat: 9 }, false, 4],
    [{ beat: 8, clusterId: "other" }, false, 4],
  ] as const) {
    const lease = seen({ beat: 9, removedThrough: 7 });
    assert.equal(lease.read(aLease({ ...changes, term: 4, removedThrough: 3 }), 200), !isBehind);
    assert.deepEqual([lease.isBehind, lease.record?.term, lease.record?.removedThrough], [isBehind, term, 3]);
  }
});

test("two slow renewals in a row lengthen the lease, up to 15 seconds", () => {
  const lease = seen();
  const durations = [600, 9000, 9000, 10].map((ms) => {
    lease.tookMs(ms);
    return decodeLease(lease.next({})).durationMs;
  });
  assert.deepEqual(durations, [1000, 2400, 15_000, 1000]);
});

test("a newer or damaged lease record is rejected", () => {
  assert.throws(() => decodeLease(utf8('{"format":2,"term":1,"holder":1}')), UnknownFormatError);
  for (const changes of [{ term: 1.5 }, { holder: Number.NaN }])
    assert.throws(() => seen(changes), /damaged/);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { LeaderView } from "#storage/shared-log/leader-view.ts";
import type { LeaseRecord } from "#storage/shared-log/lease-record.ts";
import { aLease, heartbeat, LogParts } from "#test/shared-store/log-parts.ts";

function aStandby(lease: Partial<LeaseRecord> = {}) {
  const node = new LogParts();
  node.holder.lease.read(aLease(lease), 0);
  return { node, view: new LeaderView({ ...node, nowMs: () => node.nowMs }) };
}

test("while there is a leader, a standby applies only what is visible there", () => {
  const { node, view } = aStandby();
  assert.equal(view.visible, 10);
  node.hear(heartbeat(2, 5, 12));
  assert.equal(view.visible, 12);
  node.nowMs = 1040;
  assert.equal(view.visible, Number.POSITIVE_INFINITY);
});

test("only a recent note shows that a standby is up to date", () => {
  const { node, view } = aStandby();
  assert.equal(view.hasNothingAfter(12), false);
  node.nowMs = 500;
  node.hear(heartbeat(2, 5, 12));
  assert.deepEqual([view.hasNothingAfter(11), view.hasNothingAfter(12)], [false, true]);
  node.nowMs = 1100;
  assert.equal(view.hasNothingAfter(12), false);
});

test("a node has diverged if a later term began at or before its last entry", () => {
  for (const [term, index, hasDiverged] of [
    [6, 10, true],
    [6, 11, false],
    [5, 9, false],
  ] as const) {
    const [byLease, byNote] = [aStandby({ opened: { term, index } }), aStandby()];
    byNote.node.hear(heartbeat(2, term, index));
    for (const { view } of [byLease, byNote]) assert.equal(view.lacks({ term: 5, index: 10 }), hasDiverged);
  }
});

test("a note names the leader, unless the lease has a later term", () => {
  for (const [noted, term, leader] of [
    [4, 5, 2],
    [5, 5, 3],
    [6, 6, 3],
  ] as const) {
    const { node, view } = aStandby();
    node.hear(heartbeat(3, noted, 10));
    assert.deepEqual(view.roleAfter(1), { role: "follower", term, leader });
  }
});

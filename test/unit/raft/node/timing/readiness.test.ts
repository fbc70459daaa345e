import assert from "node:assert/strict";
import { test } from "node:test";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { PeerNote } from "#raft/node/ports.ts";
import { DEFAULT_TIMING } from "#raft/node/raft-node-options.ts";
import { Readiness } from "#raft/node/timing/readiness.ts";

test("a member without a vote may be far away: the election timeout is that of the voters", () => {
  const raw = { setElectionTicks: () => {} } as unknown as RawNode;
  const readiness = new Readiness({ raw, timing: DEFAULT_TIMING });
  readiness.setVoters([2, 3]);
  for (let nowMs = 0; nowMs < 1000; nowMs += 50) {
    readiness.measuredRoundTrip(2, 1, nowMs);
    readiness.measuredRoundTrip(4, 200, nowMs);
  }
  assert.equal(readiness.timing.requiredMs(1000), DEFAULT_TIMING.electionFloorMs);
  readiness.setVoters([2, 3, 4]);
  for (let nowMs = 1000; nowMs < 2000; nowMs += 50) readiness.measuredRoundTrip(4, 200, nowMs);
  assert.ok(readiness.timing.requiredMs(2000) > 1900);
});

test("a node whose commits were stuck is unfit until they move again", () => {
  const readiness = new Readiness({
    raw: { setReluctant() {} } as unknown as RawNode,
    timing: DEFAULT_TIMING,
  });
  for (const areStuck of [true, false]) {
    readiness.commitsAreStuck(areStuck);
    assert.equal(readiness.isFit, !areStuck);
  }
});

test("the core draws a new election timeout only when the leader announces another one", () => {
  const ticks: number[] = [];
  const raw = { setElectionTicks: (count: number) => ticks.push(count) } as unknown as RawNode;
  const readiness = new Readiness({ raw, timing: DEFAULT_TIMING });
  const note = (electionMs: number) => ({ electionMs, electionWishMs: 0, isEligible: false }) as PeerNote;
  readiness.heard(2, note(2000), true);
  readiness.heard(2, note(2000), true);
  readiness.heard(3, note(4000), false);
  assert.deepEqual(ticks, [200]);
});

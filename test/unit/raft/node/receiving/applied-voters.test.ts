// A node without a leader learns from a peer that a membership change in its log is committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import type { AppliedVoters } from "#raft/core/inputs/applied-voters.ts";
import { decodeFrame, encodeBatch } from "#raft/grpc/codec/frame-codec.ts";
import { LoneNode } from "#test/raft-node/lone-node.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

const APPLIED: AppliedVoters = { index: 2, term: 4, senderTerm: 6, voters: [1, 2], votersOutgoing: [] };

/** Entry 2 of its three removes node 3, and it knows only entry 1 to be committed. */
function afterHearing(appliedVoters: AppliedVoters): { voters: readonly number[]; term: number } {
  const log = new SlowLog();
  const data = new Uint8Array(1);
  const removal = encodeConfChange({
    transition: "auto",
    steps: [{ action: "remove", nodeId: 3 }],
    context: data,
  });
  log.hold(
    [
      { index: 1, term: 4, kind: "data", data },
      { index: 2, term: 4, kind: "conf-change", data: removal },
      { index: 3, term: 4, kind: "data", data },
    ],
    { term: 4, vote: 2, commit: 1 },
  );
  const lone = new LoneNode({ log, isNew: true });
  lone.hear(
    { kind: "pre-vote", from: 2, to: 1, term: 7, lastIndex: 2, lastTerm: 4, transfer: false },
    { appliedVoters },
  );
  lone.settle();
  return { voters: lone.raft.membership.voters, term: lone.raft.role.term };
}

test("it applies the change, and adopts the peer's term", () => {
  assert.deepEqual(afterHearing(APPLIED), { voters: [1, 2], term: 6 });
});

test("it commits nothing if its log lacks the peer's entry", () => {
  for (const entry of [{ term: 5 }, { index: 4 }])
    assert.deepEqual(afterHearing({ ...APPLIED, ...entry }), { voters: [1, 2, 3], term: 4 });
});

test("a frame carries the voters, whose IDs exceed 32 bits", () => {
  const appliedVoters = { ...APPLIED, voters: [1, 2 ** 52 + 1], votersOutgoing: [2 ** 40] };
  const times = { electionWishMs: 0, electionMs: 500, logTimeMs: 0, isLogTimeWarm: false, wallMs: 0 };
  const note = { ...times, isEligible: true, diskRoom: 0, appliedVoters };
  assert.deepEqual(decodeFrame(encodeBatch({ messages: [], note })).batch?.note.appliedVoters, appliedVoters);
});

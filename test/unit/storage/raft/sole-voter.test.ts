// Whatever the membership was when the quorum was lost, one node is left.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { applyChange } from "#raft/core/confchange/changer.ts";
import { encodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import { EMPTY_MEMBERSHIP, type Membership } from "#raft/core/confchange/membership.ts";
import { beginningMark } from "#storage/raft/recovery/plan-recovery.ts";
import { changesToSoleVoter, membershipAtEnd, workToSoleVoter } from "#storage/raft/recovery/sole-voter.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

const cases: Record<string, Partial<Membership>> = {
  "three voters": { voters: [1, 2, 3] },
  "two voters": { voters: [1, 2] },
  "voters and learners": { voters: [1, 2, 3], learners: [4, 5] },
  "a learner with the longest log": { voters: [2, 3], learners: [1] },
  "a change under way": { voters: [1, 2, 4], votersOutgoing: [1, 2, 3], autoLeave: true },
  "a change that takes its vote": { voters: [2, 3], votersOutgoing: [1, 2, 3], learnersNext: [1] },
};

for (const [name, given] of Object.entries(cases)) {
  test(`${name}: one voter is left`, () => {
    let membership: Membership = { ...EMPTY_MEMBERSHIP, ...given };
    for (const change of changesToSoleVoter(membership, { survivor: 1 })) {
      const outcome = applyChange(membership, change);
      assert.ok(outcome.ok);
      membership = outcome.membership;
    }
    assert.deepEqual(membership, { ...EMPTY_MEMBERSHIP, voters: [1] });
  });
}

test("who is alone already stays as it is", () => {
  assert.deepEqual(changesToSoleVoter({ ...EMPTY_MEMBERSHIP, voters: [1] }, { survivor: 1 }), []);
});

const START = { ...EMPTY_MEMBERSHIP, voters: [1, 2] };

/** The mark covers entry 1, entry 3 only looks like a change, and entry 4 is not committed. */
function aLogWithChanges(): SlowLog {
  const log = new SlowLog();
  const entries = [8, 3, 9, 4].map((nodeId, at) => {
    const data = encodeConfChange({
      transition: "auto",
      steps: [{ action: "add-voter", nodeId }],
      context: EMPTY_BYTES,
    });
    return { index: at + 1, term: 1, kind: nodeId === 9 ? "data" : "conf-change", data } as const;
  });
  log.hold(entries, { term: 5, vote: 2, commit: 2 });
  log.mark = beginningMark(START);
  return log;
}

test("the final membership includes every change after the mark, committed or not", () => {
  assert.deepEqual(membershipAtEnd(aLogWithChanges(), START), { ...START, voters: [1, 2, 3, 4] });
});

test("recovery commits the whole log in a new term, and removes or demotes the other voters", () => {
  for (const [keepsOthers, learners] of [
    [false, []],
    [true, [2, 3, 4]],
  ] as const) {
    const log = aLogWithChanges();
    const work = workToSoleVoter(log, membershipAtEnd(log, START), { survivor: 1, keepsOthers });
    assert.deepEqual(
      work.entries?.map(({ index, term }) => `${index}/${term}`),
      ["5/6", "6/6"],
    );
    log.write(work, () => {});
    log.settle();
    assert.deepEqual(log.hardState, { term: 6, vote: 0, commit: 6 });
    assert.deepEqual(membershipAtEnd(log, START), { ...START, voters: [1], learners });
  }
});

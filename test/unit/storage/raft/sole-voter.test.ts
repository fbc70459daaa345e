// Whatever the membership was when the quorum was lost, one node is left.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyChange } from "#raft/core/confchange/changer.ts";
import { EMPTY_MEMBERSHIP, type Membership } from "#raft/core/confchange/membership.ts";
import { changesToSoleVoter } from "#storage/raft/recovery/sole-voter.ts";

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

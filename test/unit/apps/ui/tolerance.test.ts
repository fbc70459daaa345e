import assert from "node:assert/strict";
import { test } from "node:test";
import {
  hasSuccessor,
  impairedMembers,
  type Member,
  toleranceOf,
} from "#apps/ui/screens/cluster/tolerance.ts";

const STATES = {
  unsealed: {},
  sealed: { isHealthy: false },
  down: { withoutContactMs: 1000 },
  "non-voter": { isVoter: false },
} satisfies Record<string, Partial<Member>>;

/** The first member is the leader, "0". */
function cluster(others: readonly (keyof typeof STATES)[]): readonly Member[] {
  const voter = { isVoter: true, isHealthy: true, withoutContactMs: undefined };
  return (["unsealed", ...others] as const).map((state, at) => ({ id: `${at}`, ...voter, ...STATES[state] }));
}

for (const [others, tolerance] of [
  [["unsealed", "unsealed"], 1],
  [["unsealed", "sealed"], 1],
  [["sealed", "sealed"], 0],
  [["unsealed", "unsealed", "down"], 0],
] as const)
  test(`failure tolerance is ${tolerance} with these followers: ${others.join(", ")}`, () => {
    assert.equal(toleranceOf(cluster(others)), tolerance);
  });

test("with shared storage, all but one of the unsealed nodes may fail", () => {
  assert.equal(toleranceOf(cluster(["unsealed", "unsealed", "sealed"]), "postgresql"), 2);
});

for (const state of ["unsealed", "sealed", "down", "non-voter"] as const) {
  const canLead = state === "unsealed";
  test(`a follower (${state}) ${canLead ? "can" : "cannot"} replace the leader`, () => {
    assert.equal(hasSuccessor(cluster([state]), "0"), canLead);
  });
}

test("sealed and silent members degrade a cluster, and non-voters do not", () => {
  assert.deepEqual(
    impairedMembers(cluster(["sealed", "down", "non-voter"])).map(({ id }) => id),
    ["1", "2"],
  );
});

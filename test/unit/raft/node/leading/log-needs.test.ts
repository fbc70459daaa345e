// The log that the leader keeps for members without a vote.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MemberStatus } from "#raft/core/status.ts";
import { FarMembers } from "#raft/node/leading/log-needs.ts";

const HOUR_MS = 3_600_000;
const far = { id: 4, match: 70, learner: true, recentlyActive: true } as MemberStatus;
const near = { id: 2, match: 9, learner: false, recentlyActive: false } as MemberStatus;

test("a far member whose link is cut for an hour finds the log where it left it", () => {
  const members = new FarMembers();
  members.check({ members: [near, far] }, 0);
  assert.equal(members.neededAfter, 70);
  const silent = { ...far, recentlyActive: false };
  members.check({ members: [near, silent] }, HOUR_MS);
  assert.equal(members.neededAfter, 70);
  members.check({ members: [near, silent] }, 5 * HOUR_MS);
  assert.equal(members.neededAfter, Number.MAX_SAFE_INTEGER);
});

test("a new leader gives silent members the whole time again", () => {
  const members = new FarMembers();
  members.check({ members: [far] }, 0);
  members.reset();
  members.check({ members: [{ ...far, recentlyActive: false }] }, 9 * HOUR_MS);
  assert.equal(members.neededAfter, 70);
});

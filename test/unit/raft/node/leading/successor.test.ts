// A leader chooses the member that it hands over to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { MemberStatus, Status } from "#raft/core/status.ts";
import { successor } from "#raft/node/leading/leader-health.ts";

const VOTERS = [1, 2, 3];

function ledBy(id: number, members: Readonly<Record<number, Partial<MemberStatus>>> = {}): Status {
  const each = { match: 7, state: "replicate", recentlyActive: true } as const;
  return {
    id,
    membership: { ...EMPTY_MEMBERSHIP, voters: VOTERS },
    members: VOTERS.map((member) => ({ id: member, ...each, ...members[member] })),
  } as unknown as Status;
}

test("leaders that hand over one after the other reach every node", () => {
  const leaders = [1];
  for (let turn = 0; turn < 3; turn++) {
    leaders.push(successor(ledBy(leaders.at(-1) ?? 0), () => true) ?? 0);
  }
  assert.deepEqual(leaders, [1, 2, 3, 1]);
});

test("the longest log comes first, of those who are fit, heard and keeping up", () => {
  assert.equal(
    successor(ledBy(1, { 3: { match: 8 } }), () => true),
    3,
  );
  assert.equal(
    successor(ledBy(1, { 3: { match: 8 } }), (peer) => peer !== 3),
    2,
  );
  assert.equal(
    successor(ledBy(1, { 2: { recentlyActive: false }, 3: { state: "snapshot" } }), () => true),
    undefined,
  );
});

// What a node remembers of how far the members' logs have come.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MemberStatus } from "#raft/core/status.ts";
import { AcknowledgedLogs } from "#raft/node/acknowledged-logs.ts";

const matches = (...all: [id: number, match: number][]) =>
  all.map(([id, match]) => ({ id, match })) as unknown as MemberStatus[];

test("a new leader has not heard of a member yet, and goes on telling what the one before knew", () => {
  const logs = new AcknowledgedLogs([]);
  logs.heard([
    { member: 1, term: 3, index: 40 },
    { member: 2, term: 3, index: 38 },
  ]);
  logs.lead({ term: 4, members: matches([1, 0], [2, 12]) });
  assert.deepEqual(logs.all, [
    { member: 1, term: 3, index: 40 },
    { member: 2, term: 4, index: 12 },
  ]);
});

test("nothing is unlearned by a late note, nor by a leader that tells nothing; who is no member any more is forgotten", () => {
  const known = [
    { member: 1, term: 3, index: 40 },
    { member: 2, term: 3, index: 38 },
  ];
  const logs = new AcknowledgedLogs(known);
  logs.heard([]);
  logs.heard([{ member: 1, term: 2, index: 90 }, ...known.slice(1)]);
  assert.deepEqual(logs.all, known);
  logs.heard([{ member: 1, term: 3, index: 41 }]);
  assert.deepEqual(logs.all, [{ member: 1, term: 3, index: 41 }]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "#raft/core/message.ts";
import { heartbeat, LogParts, MEMBERS } from "#test/shared-store/log-parts.ts";

function readResponse(term: number, index: number): Message {
  return { kind: "read-index-response", from: 2, to: 1, term, index, context: 1 };
}

test("the leader's status only advances, and only a new renewal changes the renewal time", () => {
  const first = { id: 2, term: 5, applied: 10, beat: 3, beatAtMs: 0, atMs: 0 };
  for (const [message, changes] of [
    [heartbeat(2, 5, 12, 3), { applied: 12, atMs: 50 }],
    [heartbeat(2, 5, 9, 2), { atMs: 50 }],
    [heartbeat(2, 5, 10, 4), { beat: 4, beatAtMs: 50, atMs: 50 }],
    [heartbeat(2, 6, 8, 1), { term: 6, applied: 8, beat: 1, beatAtMs: 50, atMs: 50 }],
    [heartbeat(3, 4, 99), {}],
    [heartbeat(3, 5, 0), {}],
    [heartbeat(2, 5, 0), undefined],
    [readResponse(5, 12), { applied: 12, atMs: 50 }],
    [readResponse(6, 12), {}],
  ] as const) {
    const node = new LogParts();
    node.hear(heartbeat(2, 5, 10, 3));
    node.nowMs = 50;
    node.hear(message);
    assert.deepEqual(node.notes.leader(999), changes && { ...first, ...changes }, JSON.stringify(message));
    assert.equal(node.notes.leader(1050), undefined);
  }
});

test("a successor is eligible, and has sent a note within a second", () => {
  const node = new LogParts();
  node.nowMs = 100;
  node.hear(heartbeat(2, 5, 0), false);
  node.hear(heartbeat(3, 5, 0));
  assert.deepEqual(
    [undefined, 2, 3].map((wanted) => node.notes.successor(MEMBERS, 1099, wanted)),
    [3, 0, 3],
  );
  assert.equal(node.notes.successor(MEMBERS, 1100), 0);
});

test("a member is down after it leaves, or after a silent second in which this node was running", () => {
  const node = new LogParts();
  const { notes } = node;
  node.hear(heartbeat(2, 5, 0));
  node.hear({ kind: "timeout-now", from: 3, to: 1, term: 5 });
  assert.equal(notes.isSilent(3, 0), true);
  for (const nowMs of [5000, 5500]) notes.send(MEMBERS, nowMs);
  assert.deepEqual([notes.isSilent(2, 5999), notes.isSilent(2, 6000)], [false, true]);
});

test("notes are due every 250 ms, and immediately after progress", () => {
  const { notes, own } = new LogParts();
  for (const field of ["applied", "beat"] as const) {
    notes.send(MEMBERS, 100);
    assert.deepEqual([notes.isDue(349), notes.isDue(350)], [false, true]);
    own[field]++;
    assert.equal(notes.isDue(100), true);
  }
});

test("a node that stops tells the other members", () => {
  const { notes, own, sent } = new LogParts();
  notes.send(MEMBERS, 0);
  own.isLeaving = true;
  notes.send(MEMBERS, 0);
  assert.deepEqual(
    sent.filter(({ kind }) => kind === "timeout-now").map(({ to }) => to),
    [2, 3],
  );
});

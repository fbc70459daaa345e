// A member that is damaged, behind or taken over may send these messages; the ids are those of test/security/bad-inputs.md. None
// of them moves the term or touches what is committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MessageOf } from "#raft/core/message.ts";
import type { RaftOptions } from "#raft/core/raft-options.ts";
import { aFollower, entriesOf, ofKind } from "#test/raft-core/paper-node.ts";

/** As nodes run: a follower of node 2 in term 5, with three committed entries. */
function follower() {
  const options: Partial<RaftOptions> = { preVote: true, checkQuorum: true, maxTermJump: 1000 };
  return aFollower(5, { terms: [1, 1, 4], hardState: { term: 5, commit: 3 }, options });
}

const APPEND: MessageOf<"append"> = {
  kind: "append",
  from: 3,
  to: 1,
  term: 5,
  previousIndex: 3,
  previousTerm: 4,
  entries: [],
  commit: 0,
};

test("R8: an append of a former leader is answered with the present term", () => {
  const node = follower();
  node.raft.step({ ...APPEND, term: 4, entries: entriesOf([4], 4) });
  const [response] = ofKind(node.settle(), "append-response");
  assert.deepEqual([response?.term, response?.index, node.log.lastIndex()], [5, 0, 3]);
});

test("R9: a term from nowhere is refused and worth an alarm", () => {
  for (const [term, kind] of [
    [1006, "term-jump"],
    [2 ** 63 - 1, "malformed"],
    [2 ** 64 - 1, "malformed"],
  ] as const) {
    const node = follower();
    assert.equal(node.raft.step({ ...APPEND, term })?.kind, kind);
    assert.equal(node.raft.status().term, 5);
  }
});

test("R10: entries behind a gap are refused with where the log ends", () => {
  const node = follower();
  node.raft.step({ ...APPEND, from: 2, previousIndex: 9, previousTerm: 5, entries: entriesOf([5], 10) });
  const [response] = ofKind(node.settle(), "append-response");
  assert.deepEqual([response?.rejected, response?.hintIndex, node.log.lastIndex()], [true, 3, 3]);
});

test("R11: what is committed is not overwritten, whoever asks", () => {
  const node = follower();
  node.raft.step({
    ...APPEND,
    from: 2,
    previousIndex: 1,
    previousTerm: 1,
    entries: entriesOf([5, 5, 5], 2),
  });
  node.settle();
  assert.deepEqual(
    [1, 2, 3].map((index) => node.log.term(index)),
    [1, 1, 4],
  );
});

test("R12: no vote for who lacks what this node has", () => {
  const node = follower();
  node.raft.step({ kind: "vote", from: 3, to: 1, term: 6, lastIndex: 9, lastTerm: 3, transfer: true });
  const [response] = ofKind(node.settle(), "vote-response");
  assert.equal(response?.rejected, true);
});

test("R18: what was said in an earlier term says nothing any more, however often", () => {
  const node = follower();
  const old = { from: 3, to: 1, term: 4 } as const;
  for (let again = 0; again < 3; again++) {
    node.raft.step({ ...APPEND, ...old });
    node.raft.step({ ...old, kind: "heartbeat", commit: 3, round: 9 });
    node.raft.step({ ...old, kind: "timeout-now" });
    node.raft.step({ ...old, kind: "vote", lastIndex: 99, lastTerm: 4, transfer: true });
  }
  node.settle();
  const { term, leader, role } = node.raft.status();
  assert.deepEqual([term, leader, role], [5, 2, "follower"]);
});

test("S16: a node that was given older data of its own ends, and says what is missing", () => {
  const node = follower();
  assert.throws(
    () => node.raft.step({ kind: "heartbeat", from: 2, to: 1, term: 5, commit: 7, round: 2 }),
    /others count on index 7 but the log ends at 3: was it damaged or lost\?/,
  );
});

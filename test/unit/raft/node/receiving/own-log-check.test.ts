// A node that starts on older data than others know it to have had.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { EMPTY_MEMBERSHIP, type Membership } from "#raft/core/confchange/membership.ts";
import type { Message } from "#raft/core/message.ts";
import { LostEntriesError } from "#raft/core/raft-log.ts";
import type { Status } from "#raft/core/status.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerNote } from "#raft/node/ports.ts";
import { OwnLogCheck } from "#raft/node/receiving/own-log-check.ts";
import { LoneNode } from "#test/raft-node/lone-node.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

const VOTE: Message = { kind: "vote", from: 2, to: 1, term: 8, lastIndex: 9, lastTerm: 7, transfer: false };
const FIVE: Membership = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3, 4, 5] };

/** Node 1 of three; its data end at entry 3, and it last knew of term 5. */
function started(): LoneNode {
  const log = new SlowLog();
  const data = new Uint8Array(1);
  log.hold(
    [1, 2, 3].map((index) => ({ index, term: 4, kind: "data", data })),
    { term: 5, vote: 2, commit: 3 },
  );
  return new LoneNode({ log, isNew: true });
}

const told = (term: number, index: number): Partial<PeerNote> => ({
  acknowledged: [
    { member: 2, term: 9, index: 90 },
    { member: 1, term, index },
  ],
});

describe("a node that starts", () => {
  test("gives no vote once it is told that it had acknowledged more", () => {
    for (const [term, index, text] of [
      [5, 4, /others count on index 4 but the log ends at 3/],
      [7, 2, /others count on index 2/],
    ] as const) {
      const node = started();
      assert.throws(
        () => node.hear(VOTE, told(term, index)),
        (error) => error instanceof LostEntriesError && text.test(error.message),
      );
      node.settle();
      assert.deepEqual(node.kinds(), []);
    }
  });

  test("learns of its loss from a later report, although a peer that knew nothing has raised its term", () => {
    const node = started();
    node.hear(VOTE, {});
    node.settle();
    const heartbeat: Message = { kind: "heartbeat", from: 2, to: 1, term: 8, commit: 0, round: 1 };
    assert.throws(() => node.hear(heartbeat, told(7, 2)), LostEntriesError);
  });

  test("votes at once when its data are as the candidate knows them, or when that one knows nothing", () => {
    for (const note of [told(5, 3), told(4, 30), {}]) {
      const node = started();
      node.hear(VOTE, note);
      node.settle();
      assert.deepEqual(node.kinds(), ["vote-response"]);
    }
  });

  test("acknowledges no entries to one that has not said what it knows", () => {
    const node = started();
    const entry = { index: 4, term: 8, kind: "data", data: new Uint8Array(1) } as const;
    const append: Message = {
      ...(node.append(8, [entry]) as Message & { kind: "append" }),
      previousTerm: 4,
    };
    node.hear(append);
    node.settle();
    assert.deepEqual(node.kinds(), []);
    node.hear({ kind: "heartbeat", from: 2, to: 1, term: 8, commit: 0, round: 1 }, told(5, 3));
    node.hear(append);
    node.settle();
    assert.deepEqual(node.kinds(), ["heartbeat-response", "append-response"]);
  });

  test("asks the others until it has heard enough of them", () => {
    const node = started();
    node.pass(110);
    const asked = node.sent.map(({ kind, to }) => `${kind} ${to}`);
    assert.deepEqual(new Set(asked), new Set(["pre-vote 2", "pre-vote 3"]));
    node.hear({ kind: "pre-vote-response", from: 3, to: 1, term: 5, rejected: true });
    node.sent.length = 0;
    node.pass(300);
    assert.deepEqual(node.kinds(), []);
  });
});

test("of five voters two others must be heard, also while the members change; alone none", () => {
  const raw = { status: () => ({ id: 1, term: 5, lastIndex: 3 }) as Status };
  const check = (voters: number[], votersOutgoing: number[] = []) =>
    new OwnLogCheck(raw, { voters, votersOutgoing });
  const note = { acknowledged: [] as Acknowledgement[] } as unknown as PeerNote;
  for (const five of [check([1, 2, 3, 4, 5]), check([1, 2, 3], [1, 3, 4, 5, 6])]) {
    assert.equal(five.hear(2, { messages: [VOTE], note }), false);
    assert.equal(five.hear(2, { messages: [VOTE], note }), false, "the same one again");
    assert.equal(five.hear(3, { messages: [VOTE], note }), true);
  }
  assert.ok(check([1]).isPassed);
});

test("a node on a copy from before its first snapshot learns of its loss from a new leader", () => {
  const raw = { status: () => ({ id: 1, term: 3, lastIndex: 0, applied: 0 }) as Status };
  const check = new OwnLogCheck(raw, EMPTY_MEMBERSHIP);
  const hear = (kind: string, note: Partial<PeerNote>) =>
    check.hear(2, { messages: [{ kind, from: 2, to: 1, term: 4 } as Message], note: note as PeerNote });
  assert.equal(hear("append", {}), false);
  assert.throws(() => hear("snapshot", told(3, 261)), LostEntriesError);
});

test("a candidate that hears only the leader of five voters keeps asking, since they ignore its campaign", () => {
  const raw = { status: () => ({ id: 1, role: "pre-candidate", membership: FIVE }) as Status };
  const check = new OwnLogCheck(raw, FIVE);
  const asked = () => check.questions(0, 100).map(({ to }) => to);
  assert.deepEqual(asked(), []);
  const heartbeat: Message = { kind: "heartbeat", from: 2, to: 1, term: 8, commit: 0, round: 1 };
  check.hear(2, { messages: [heartbeat], note: {} as PeerNote });
  assert.deepEqual(asked(), [2, 3, 4, 5]);
});

describe("a node that starts with five voters and hears of three", () => {
  const hear = (index: number, acknowledged = told(5, 3)) => {
    const raw = { status: () => ({ id: 1, term: 5, lastIndex: 3, applied: 3, membership: FIVE }) as Status };
    const appliedVoters = { index, term: 5, senderTerm: 5, voters: [1, 2, 3], votersOutgoing: [] };
    const note = { ...acknowledged, appliedVoters } as PeerNote;
    return new OwnLogCheck(raw, FIVE).hear(2, { messages: [VOTE], note });
  };
  test("needs one peer if that membership is newer", () => assert.equal(hear(4), true));
  test("needs two if it is older", () => assert.equal(hear(2), false));
  test("still detects lost entries", () => assert.throws(() => hear(4, told(5, 4)), LostEntriesError));
});

test("a long wait is reported once per state, with the voters", () => {
  const node = started();
  node.pass(10_000);
  assert.deepEqual(node.waits, []);
  node.pass(30_000);
  node.hear({ kind: "pre-vote-response", from: 3, to: 1, term: 5, rejected: true });
  node.pass(40_000);
  assert.deepEqual(node.waits, ["log-unconfirmed 1,2,3", "no-majority 1,2,3"]);
});

test("a node that leads alone after a DR failover hears a member with a higher term", () => {
  const check = new OwnLogCheck({ status: () => ({ id: 1, role: "leader" }) as Status }, FIVE);
  const response = { kind: "append-response", from: 2, to: 1, term: 9 } as Message;
  assert.ok(check.hear(2, { messages: [response], note: {} as PeerNote }));
});

test("after a DR failover from five voters, a node also asks the new leader, which was none of them", () => {
  const check = new OwnLogCheck({ status: () => ({ id: 7, role: "follower" }) as Status }, FIVE);
  const heartbeat: Message = { kind: "heartbeat", from: 6, to: 7, term: 8, commit: 0, round: 1 };
  assert.equal(check.hear(6, { messages: [heartbeat], note: {} as PeerNote }), false);
  assert.ok(check.questions(0, 100).some(({ to }) => to === 6));
});

test("a starting node repeats its questions once per interval", () => {
  const raw = { status: () => ({ id: 1, role: "follower", applied: 0, membership: FIVE }) as Status };
  const check = new OwnLogCheck(raw, FIVE);
  assert.deepEqual(
    [0, 49, 50].map((nowMs) => check.questions(nowMs, 50).length),
    [4, 0, 4],
  );
});

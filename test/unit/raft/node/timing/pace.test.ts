// A quiet node looks at the clock seldom, and is back at full rate with the first thing that happens.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { LoneNode } from "#test/raft-node/lone-node.ts";

const BUSY_MS = 10;
const QUIET_MS = 150;
const SENT = { kind: "heartbeat", from: 2, to: 1, term: 1, commit: 0 } as const;

/** A follower that hears its leader every 150 ms, and ticks when it wants to. */
function aQuietFollower(): LoneNode {
  const node = new LoneNode();
  for (let round = 1; round <= 10; round++) {
    node.hear({ ...SENT, round });
    node.settle();
    node.rest(150);
  }
  node.hear({ ...SENT, round: 11 });
  return node;
}

function aQuietLeader(): LoneNode {
  const node = LoneNode.leading();
  node.acknowledge(3, 1);
  node.pass(1500, [2, 3]);
  assert.equal(node.raft.nextTickMs, QUIET_MS);
  node.sent.length = 0;
  return node;
}

describe("a leader that nobody asks for anything", () => {
  test("sends a third of the heartbeats", () => {
    const node = aQuietLeader();
    node.pass(1500, [2, 3]);
    assert.equal(node.kinds().filter((kind) => kind === "heartbeat").length, 2 * 10);
    assert.equal(node.raft.role.role, "leader");
  });

  test("is back at full rate with the first write, and the first read", () => {
    for (const ask of [(node: LoneNode) => node.raft.propose([new Uint8Array(1)]), aRead]) {
      const node = aQuietLeader();
      ask(node);
      assert.equal(node.raft.nextTickMs, BUSY_MS);
      node.turn();
      node.sent.length = 0;
      node.pass(500, [2, 3]);
      assert.equal(node.kinds().filter((kind) => kind === "heartbeat").length, 2 * 10);
    }
  });
});

const aRead = (node: LoneNode): unknown => node.raft.readIndex();

describe("a follower that hears nothing but heartbeats", () => {
  test("looks at the clock seldom, and does not take that for a stall", () => {
    const node = aQuietFollower();
    assert.equal(node.raft.nextTickMs, QUIET_MS);
    assert.equal(node.raft.election.requiredMs, 500);
  });

  test("waits for a leader that falls silent exactly as long as a busy one", () => {
    const node = aQuietFollower();
    node.sent.length = 0;
    node.rest(490);
    assert.deepEqual(node.kinds(), []);
    node.rest(20);
    assert.ok(node.kinds().includes("pre-vote"));
  });

  test("is awake at once when its leader's process is gone", () => {
    const node = aQuietFollower();
    node.raft.peerConnectionLost(2);
    assert.equal(node.raft.nextTickMs, BUSY_MS);
  });
});

// The timers and messages that a node needs when it has little to do.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Entry } from "#raft/core/entry.ts";
import { LoneNode } from "#test/raft-node/lone-node.ts";

const HEARTBEAT = { kind: "heartbeat", from: 2, to: 1, term: 1, commit: 0 } as const;
const BOTH = [2, 3];

function resetCounts(node: LoneNode): LoneNode {
  node.sent.length = 0;
  node.wakeUps = 0;
  return node;
}

function hearHeartbeats(node: LoneNode): void {
  for (let round = 1; round <= 10; round++) {
    node.rest(150);
    node.hear({ ...HEARTBEAT, round });
    node.settle();
  }
  node.rest(0);
}

function aFollower(): LoneNode {
  const node = new LoneNode();
  hearHeartbeats(node);
  return resetCounts(node);
}

/** It has just sent a heartbeat, and node 2 responded first. */
function aLeader(): LoneNode {
  const node = LoneNode.leading();
  node.acknowledge(3, 1);
  node.rest(1500, BOTH);
  node.sent.length = 0;
  while (node.sent.length === 0) node.rest(10, BOTH);
  return resetCounts(node);
}

function read(node: LoneNode, alive: readonly number[]): void {
  node.raft.readIndex();
  node.turn();
  node.respond(alive);
}

function write(node: LoneNode): void {
  node.raft.propose([new Uint8Array(1)]);
  node.settle();
  for (const peer of BOTH) node.acknowledge(peer, node.raft.status().lastIndex);
  node.settle();
}

function entries(count: number): Entry[] {
  return Array.from({ length: count }, (_, at) => ({
    index: at + 1,
    term: 1,
    kind: "data",
    data: new Uint8Array(1),
  }));
}

const recipients = (node: LoneNode): number[] => node.sent.map(({ to }) => to);

describe("a leader", () => {
  const loads: [name: string, request: (node: LoneNode) => void, messages: number][] = [
    ["idling", () => {}, 0],
    ["reads", (node) => read(node, BOTH), 1],
    ["writes", write, 2],
  ];
  for (const [name, request, messages] of loads) {
    test(`wakes only for its regular heartbeats during ${name}`, () => {
      const node = aLeader();
      for (let count = 0; count < 50; count++) {
        request(node);
        node.rest(30, BOTH);
      }
      assert.deepEqual([node.wakeUps, node.sent.length], [10, 2 * 10 + 50 * messages]);
    });
  }

  test("announces the commit of a lone write with the next regular heartbeat", () => {
    const node = aLeader();
    write(node);
    resetCounts(node).rest(150, BOTH);
    assert.deepEqual(
      node.sent.map((sent) => sent.kind === "heartbeat" && sent.commit),
      [2, 2],
    );
  });

  test("confirms a read with another voter if the fastest is silent, and then prefers that one", () => {
    const node = aLeader();
    read(node, [3]);
    assert.deepEqual([recipients(node), node.confirmedReads], [[2], 0]);
    node.rest(20, [3]);
    assert.equal(node.confirmedReads, 1);
    read(resetCounts(node), [3]);
    assert.deepEqual([recipients(node), node.confirmedReads], [[3], 2]);
  });

  test("repeats an unconfirmed read only once before the next regular heartbeat", () => {
    const node = aLeader();
    read(node, []);
    node.rest(150);
    assert.deepEqual([recipients(node), node.confirmedReads], [[2, 2, 3], 0]);
  });

  test("steps down without a quorum", () => {
    const node = aLeader();
    node.rest(1100);
    assert.notEqual(node.raft.role.role, "leader");
  });

  test("measures at every tick during requests after its process was paused", () => {
    const node = aLeader();
    node.nowMs += 250;
    node.rest(0, BOTH);
    write(node);
    resetCounts(node).rest(500, BOTH);
    assert.equal(node.wakeUps, 50);
  });
});

describe("a follower", () => {
  test("needs no timer while heartbeats arrive, and does not take its sleep for a stall", () => {
    const node = aFollower();
    hearHeartbeats(node);
    hearHeartbeats(node);
    assert.deepEqual([node.wakeUps, node.raft.election.requiredMs], [0, 500]);
  });

  test("campaigns exactly at its election timeout", () => {
    const node = aFollower();
    node.rest(499);
    assert.deepEqual(node.kinds(), []);
    node.rest(1);
    assert.ok(node.kinds().includes("pre-vote"));
  });

  test("does not campaign because of its own pause, even if another peer's message ends it", () => {
    const node = aFollower();
    node.nowMs += 2000;
    node.hear({ kind: "heartbeat-response", from: 3, to: 1, term: 1, round: 1 });
    node.rest(400);
    assert.deepEqual(node.kinds(), []);
  });

  test("campaigns within a tick when its leader's process is gone", () => {
    const node = aFollower();
    node.raft.peerConnectionLost(2);
    node.turn();
    node.rest(10);
    assert.ok(node.kinds().includes("pre-vote"));
  });

  test("wakes to apply many entries, but not a few", () => {
    const wakeUps = [3, 100].map((count) => {
      const node = aFollower();
      node.hear(node.append(1, entries(count), count));
      node.log.settle();
      node.turn();
      node.rest(10);
      return node.wakeUps;
    });
    assert.deepEqual(wakeUps, [0, 1]);
  });
});

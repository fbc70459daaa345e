// Members campaign in turns after a leader's process is gone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import { LeaderLoss } from "#raft/node/receiving/leader-loss.ts";

const LEADER = 2;
const FOLLOWER = { role: "follower", term: 3, leader: LEADER };
const ALONE = { role: "follower", term: 3, leader: 0 };
const CANDIDATE = { role: "candidate", term: 4, leader: 0 };
const TURN_MS = 50;

class Node {
  readonly campaigns: number[] = [];
  nowMs = 0;
  isFit = true;
  readonly loss: LeaderLoss;
  #role = FOLLOWER;

  constructor(id: number, voters: readonly number[] = [1, LEADER, 3]) {
    const raw = {
      forgetLeader: () => {
        this.#role = ALONE;
        return true;
      },
      campaign: () => this.campaigns.push(this.nowMs),
      status: () => ({ ...this.#role, id, membership: { ...EMPTY_MEMBERSHIP, voters } }),
    } as unknown as RawNode;
    const membership = { ...EMPTY_MEMBERSHIP, voters };
    this.loss = new LeaderLoss({ raw, turnMs: () => TURN_MS, isFit: () => this.isFit }, membership);
  }

  /** Ticks every 10 ms with `role` as it is at the time. */
  run(ms: number, role: typeof FOLLOWER): this {
    this.#role = role;
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs; this.nowMs += 10) this.loss.tick(this.nowMs);
    return this;
  }

  loses(peer = LEADER): this {
    this.loss.connectionLost(peer, this.nowMs);
    return this;
  }
}

test("the first of those who are left campaigns at once, the second a turn later, and nobody at the same time", () => {
  const first = new Node(1).loses().run(60_000, ALONE).campaigns;
  const second = new Node(3).loses().run(60_000, ALONE).campaigns;
  // Then random timeouts take over: in step with each other, several would split the votes for ever.
  assert.deepEqual(first, [0, 100, 300, 600, 1000]);
  assert.deepEqual(second, [50, 200, 450, 800, 1250]);
  assert.ok(first.every((atMs) => second.every((otherMs) => Math.abs(atMs - otherMs) >= TURN_MS)));
});

test("an election that has begun is left alone for a round, and no longer: its votes may be split", () => {
  const node = new Node(1).loses().run(10, ALONE).run(1000, CANDIDATE);
  assert.deepEqual(node.campaigns.slice(0, 2), [0, 300]);
});

test("whoever has found a leader meanwhile, or leads, leaves it at that", () => {
  for (const role of [FOLLOWER, { role: "leader", term: 4, leader: 3 }]) {
    assert.deepEqual(new Node(3).loses().run(5000, role).campaigns, []);
  }
});

test("a node that should not lead now lets its turns pass until it may", () => {
  const node = new Node(1);
  node.isFit = false;
  assert.deepEqual(node.loses().run(250, ALONE).campaigns, []);
  node.isFit = true;
  assert.deepEqual(node.run(100, ALONE).campaigns, [300]);
});

test("another peer's end is no reason to campaign, and who has no vote has no turn", () => {
  assert.deepEqual(new Node(1).loses(3).run(1000, ALONE).campaigns, []);
  assert.deepEqual(new Node(9).loses().run(1000, ALONE).campaigns, []);
});

test("a leader that a change has removed is not waited for, though its last messages still come", () => {
  const node = new Node(1);
  node.loss.applied({ ...EMPTY_MEMBERSHIP, voters: [1, 3] });
  assert.deepEqual(node.run(10, FOLLOWER).run(10, FOLLOWER).campaigns, [0, 10]);
  const other = new Node(1);
  other.loss.applied({ ...EMPTY_MEMBERSHIP, voters: [1, LEADER] });
  assert.deepEqual(other.run(1000, FOLLOWER).campaigns, []);
  // This node lags behind: the leader is a member that it does not know yet.
  const late = new Node(1, [1, 3]);
  late.loss.applied({ ...EMPTY_MEMBERSHIP, voters: [1, 3, 4] });
  assert.deepEqual(late.run(1000, FOLLOWER).campaigns, []);
});

test("the successor of a removed leader is followed", () => {
  const node = new Node(1);
  node.loss.applied({ ...EMPTY_MEMBERSHIP, voters: [1, 3] });
  node.run(1000, { role: "follower", term: 4, leader: 3 });
  assert.deepEqual([node.campaigns, node.loss.isPending], [[], false]);
});

// Another program fills the disks of whole servers (docs/decisions/disk-space.md).
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Actor } from "#test/whole-cluster/actor.ts";
import { get, put, remove } from "#test/whole-cluster/exchange.ts";
import type { Node } from "#test/whole-cluster/node.ts";
import { bringUp } from "#test/whole-cluster/operator.ts";
import { simulateStory } from "#test/whole-cluster/simulated-test.ts";

const [READ, WRITE] = [get("cubbyhole/a"), put("cubbyhole/a", { a: "1" })];

/** Also takes what the nodes release from their reserve files. */
async function fill(actor: Actor, nodes: readonly Node[]): Promise<void> {
  for (let left = 40; left > 0; left--) {
    for (const { machine } of nodes) machine.files.foreignBytes += machine.files.freeBytes;
    await actor.pause(500);
  }
}

test("a leader whose disk is full hands over, and writes continue", () =>
  simulateStory(async (actor) => {
    const leader = actor.cluster.leader(actor.random);
    await fill(actor, [leader]);
    assert.equal(leader.leads, false);
    await actor.must(WRITE, leader);
  }));

test("with all disks full, reads survive the leader, and writes resume with the space", () =>
  simulateStory(async (actor) => {
    const { cluster, random } = actor;
    await actor.must(WRITE);
    await fill(actor, cluster.nodes);
    const leader = cluster.leader(random);
    assert.equal((await actor.send(remove("cubbyhole/a"), leader)).status, 423);
    leader.kill();
    await actor.must(READ);
    await bringUp(actor, leader);
    await actor.onAllNodes((node) => actor.must(READ, node));
    for (const { machine } of cluster.nodes) machine.files.foreignBytes = 0;
    await actor.onAllNodes((node) => actor.must(WRITE, node));
  }));

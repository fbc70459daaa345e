import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import type { Halt } from "#cluster/membership/node-file.ts";
import { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { stubRunner } from "#test/repair/stub-runner.ts";

const LINEAGE = { clusterId: "c", lineageId: "first" };
const PLEDGED: Halt = { kind: "pledged", pledge: "p" };

test("other threads see why a node is halted", () => {
  const halts: (Halt | undefined)[] = [
    undefined,
    PLEDGED,
    { kind: "leads", changes: "" },
    { kind: "follows", former: LINEAGE },
    { kind: "rival", rival: LINEAGE },
  ];
  const seen = halts.map((halt) => {
    const memory = new SharedArrayBuffer(NODE_STATUS_BYTES);
    new NodeLifecycle(new NodeStatus(memory), halt);
    const { isHalted, isFailoverPending, isReplaced } = new NodeStatus(memory);
    return [isHalted, isFailoverPending, isReplaced].map(Number).join("");
  });
  assert.deepEqual(seen, ["000", "110", "110", "101", "101"]);
});

test("a node that leaves Raft publishes that it knows no leader", async () => {
  const { runner, status } = await stubRunner();
  status.setRole("leader");
  status.set("leader", 1);
  await runner.abandon("damage");
  assert.deepEqual([status.isRepairing, status.role, status.get("leader")], [true, "follower", 0]);
});

test("a repair cannot become a halt, and a halt cannot become a repair", async () => {
  const repairing = await stubRunner();
  await repairing.runner.abandon("damage");
  assert.throws(() => repairing.runner.haltFor(PLEDGED), /cannot go from repairing to halted/);
  const { lifecycle } = await stubRunner({}, PLEDGED);
  assert.throws(() => lifecycle.enter({ kind: "repairing", reason: "" }), /from halted to repairing/);
  assert.deepEqual(lifecycle.mode, { kind: "halted", halt: PLEDGED });
});

test("a running node cannot be started a second time", async () => {
  const { runner } = await stubRunner();
  assert.throws(() => runner.rejoin(), /cannot go from running to starting/);
});

test("a halting node ignores its peers while it still applies entries", async () => {
  const { runner, lifecycle } = await stubRunner();
  runner.haltFor(PLEDGED);
  assert.deepEqual([lifecycle.isInRaft, lifecycle.hearsPeers], [true, false]);
});

test("a node that is halted again while it recovers does not start", async () => {
  const recovered = Promise.withResolvers<void>();
  const { runner, lifecycle, calls } = await stubRunner({ recover: () => recovered.promise }, PLEDGED);
  const rejoining = runner.rejoin();
  await turn();
  runner.haltFor(PLEDGED);
  recovered.resolve();
  await Promise.all([rejoining, runner.stop()]);
  assert.deepEqual([lifecycle.mode.kind, calls], ["halted", []]);
});

test("a shutdown keeps a halt in force, and the interrupted step never continues", async () => {
  const drained = Promise.withResolvers<void>();
  const { runner, lifecycle, status } = await stubRunner({ drain: () => drained.promise });
  runner.haltFor(PLEDGED);
  const stopping = runner.stop().then(() => "continues");
  await turn();
  await runner.close();
  drained.resolve();
  assert.equal(await Promise.race([stopping, turn("waits")]), "waits");
  assert.deepEqual([lifecycle.mode, status.isFailoverPending], [{ kind: "closed", halt: PLEDGED }, true]);
});

// A node over another ordered log than Raft's: proposals, conditions, reads and the state are the same (storage/ordered-log.ts).

import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import type { Check, Outcome } from "#storage/consensus.ts";
import { diskSpaceNumber } from "#storage/disk/disk-space.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import { DEFAULT_NODE_LIMITS } from "#storage/replicated/replicated-node-options.ts";
import { restoredWrite } from "#storage/state/restored-mark.ts";
import { SharedList } from "#test/shared-log.ts";
import { advance, aNode, KEY, MEMBERSHIP, pass, type Running } from "#test/shared-log-node.ts";
import { SimulatedStatePort } from "#test/simulation/node/simulated-state-port.ts";

let sequence = 0;
async function write(at: Running, nodes: readonly Running[], value: string, checks: Check[] = []) {
  const told: Outcome[] = [];
  const batch = new ProposalBatch();
  const id = { origin: 1, sequence: ++sequence, sentAtMs: at.node.clock.nowMs() };
  batch.add(1, { epoch: 0, checks, writes: [{ key: KEY, value: utf8(value) }], id }, 4096);
  const responses = {
    committed: (_call: number, version: number) => void told.push({ kind: "committed", version }),
    other: (_call: number, outcome: Outcome) => void told.push(outcome),
    gate: () => {},
  };
  at.node.submit(responses, batch.take(), undefined);
  await pass(nodes);
  return told[0] ?? assert.fail("nobody has answered");
}

async function mayRead(at: Running, nodes: readonly Running[]): Promise<boolean | undefined> {
  let isOpen: boolean | undefined;
  const responses = {
    committed: () => {},
    other: () => {},
    gate: (_gate: number, open: boolean) => {
      isOpen = open;
    },
  };
  at.node.submit(responses, undefined, 1);
  await pass(nodes);
  return isOpen;
}

test("writes reach all nodes in one order, and who was replaced without hearing of it serves nobody", async () => {
  const list = new SharedList(2);
  const [first, second] = [await aNode(1, list), await aNode(2, list)];
  const both = [first, second];
  list.lead(1);
  await pass(both);
  const made = await write(first, both, "hello");
  assert.equal(made.kind, "committed");
  assert.deepEqual([first.valueNow(), second.valueNow()], ["hello", "hello"]);
  assert.equal((await write(second, both, "no")).kind, "not-leader");
  assert.equal((await write(first, both, "stale", [{ key: KEY, version: 0 }])).kind, "conflict");
  assert.equal(await mayRead(first, both), true);

  first.node.log.isCutOff = true;
  list.lead(2);
  await pass(both);
  assert.notEqual(await mayRead(first, both), true);
  assert.notEqual((await write(first, both, "lost")).kind, "committed");
  assert.equal((await write(second, both, "next")).kind, "committed");
  assert.ok(second.node.clock.nowMs() >= first.node.clock.nowMs() - 1000);

  first.node.log.isCutOff = false;
  await pass(both);
  assert.deepEqual([first.valueNow(), second.valueNow()], ["next", "next"]);
  assert.equal(first.node.machine.applied.setHash.toHex(), second.node.machine.applied.setHash.toHex());
});

test("reads that waited for earlier rounds need no tick", async () => {
  const list = new SharedList(2);
  const both = [await aNode(1, list), await aNode(2, list)] as const;
  const [{ node }] = both;
  list.lead(1);
  await pass(both);
  const opened: boolean[] = [];
  const responses = {
    committed: () => {},
    other: () => {},
    gate: (_gate: number, isOpen: boolean) => void opened.push(isOpen),
  };
  node.log.isCutOff = true;
  for (let gate = 1; gate <= 10; gate++) {
    node.submit(responses, undefined, gate);
    node.work();
  }
  node.log.isCutOff = false;
  node.work();
  assert.deepEqual(opened, Array(10).fill(true));
});

test("a leader that stops serving is closed to request threads before its state is durable", async () => {
  const list = new SharedList(2);
  const both = [await aNode(1, list), await aNode(2, list)] as const;
  const [{ node, status }] = both;
  list.lead(1);
  await pass(both);
  assert.equal(status.isOpenLeader, true);
  node.stopServing();
  await pass(both);
  assert.equal(status.isOpenLeader, false);
});

test("request threads see whether the state was restored from an archive", async () => {
  for (const [records, restoredAt] of [
    [[], 0],
    [[restoredWrite(1)], 1],
  ] as const) {
    const { status } = await aNode(1, new SharedList(2), records);
    assert.equal(status.get("restoredAt"), restoredAt);
  }
});

test("request threads see the node's term, leader and progress", async () => {
  const list = new SharedList(2);
  const running = await aNode(1, list);
  const cells = [
    "term",
    "leader",
    "hasKnownLeader",
    "openTerm",
    "commitIndex",
    "appliedIndex",
    "votersBeside",
  ] as const;
  const published = (): number[] => cells.map((cell) => running.status.get(cell));
  assert.deepEqual(published(), [1, 0, 0, 0, 0, 1, 1]);
  list.lead(1);
  await pass([running]);
  assert.deepEqual(published(), [2, 1, 1, 2, 2, 2, 1]);
  list.lead(2);
  await pass([running]);
  assert.deepEqual(published(), [3, 2, 1, 0, 3, 3, 1]);
});

test("a draining node serves no reads but follows the log, and one with a damaged state does neither", async () => {
  for (const [stop, index] of [
    ["stopServing", 3],
    ["abandon", 2],
  ] as const) {
    const list = new SharedList(2);
    const running = await aNode(1, list);
    const { node } = running;
    list.lead(1);
    await pass([running]);
    node[stop]();
    list.lead(1);
    assert.equal(await mayRead(running, [running]), false);
    assert.deepEqual([node.log.committed, node.machine.position], [index, index], stop);
  }
});

test("a slow network extends the wait for the outcome of a membership change", async (t) => {
  const list = new SharedList(2);
  const running = await aNode(1, list);
  const { node, status } = running;
  status.set("slackMs", 500);
  list.lead(1);
  await pass([running]);
  t.mock.method(node.log, "proposeMembership", () => ({
    kind: "appended",
    term: 2,
    firstIndex: 9,
    lastIndex: 9,
  }));
  const outcomes: string[] = [];
  const request = {
    transition: "auto",
    steps: [],
    payload: utf8(""),
    checks: [],
    epoch: 0,
    membersIndex: 0,
  } as const;
  node.membershipChanges.propose(request, ({ kind }) => outcomes.push(kind));
  list.lead(2);
  node.work();
  for (const [ms, expected] of [
    [DEFAULT_NODE_LIMITS.doubtMs + 499, []],
    [1, ["unknown"]],
  ] as const) {
    advance(ms);
    node.tick();
    assert.deepEqual(outcomes, expected);
  }
});

test("every node announces a changed key to its request threads' caches", async () => {
  const list = new SharedList(2);
  const both = [await aNode(1, list), await aNode(2, list)] as const;
  list.lead(1);
  await pass(both);
  await write(both[0], both, "hello");
  for (const { changes, status } of both) {
    const keys: string[] = [];
    changes.drain((key) => keys.push(key));
    assert.deepEqual([keys, status.get("applying"), status.get("appliedTerm")], [[KEY], 0, 2]);
  }
});

test("after a crash, a leader opens only when its checksums or its hash are verified", async (t) => {
  const check = t.mock.method(SimulatedStatePort.prototype, "check", () => {});
  for (const isSound of [true, false]) {
    const list = new SharedList(2);
    const running = await aNode(1, list, [], false);
    list.lead(1);
    await pass([running]);
    assert.deepEqual(await write(running, [running], "early"), { kind: "not-leader" });
    check.mock.calls.at(-1)?.arguments[0]?.(isSound);
    assert.equal(running.status.get("openTerm"), isSound ? 2 : 0);
    await pass([running]);
    assert.deepEqual(await write(running, [running], "late"), { kind: "committed", version: 3 });
    assert.deepEqual(running.reports, isSound ? ["sound", "verified"] : ["verified"]);
  }
});

test("a new leader stays closed until it has applied all entries of earlier terms", async () => {
  const list = new SharedList(2);
  const { node, due, status } = await aNode(1, list);
  for (const leader of [2, 1]) {
    list.lead(leader);
    node.applyCommitted();
  }
  await due.shift()?.();
  assert.deepEqual([status.get("appliedIndex"), status.get("openTerm")], [2, 0]);
  await due.shift()?.();
  assert.deepEqual([status.get("appliedIndex"), status.get("openTerm")], [3, 3]);
});

test("a sealed, unchecked or draining standby avoids leading, and the last two confirm no reads", async (t) => {
  t.mock.method(SimulatedStatePort.prototype, "check", () => {});
  for (const [condition, isReluctant, isConfirmed] of [
    ["healthy", false, true],
    ["sealed", true, true],
    ["unchecked", true, false],
    ["draining", true, false],
  ] as const) {
    const list = new SharedList(2);
    const running = await aNode(1, list, [], condition !== "unchecked");
    const { node, status } = running;
    const { mock } = t.mock.method(node.log, "setReluctant");
    if (condition === "sealed") status.set("unsealed", 0);
    if (condition === "draining") node.stopServing();
    list.lead(2);
    node.work();
    node.clock.heard(2, { logTimeMs: 1e12, isLogTimeWarm: true, wallMs: 1e12 }, true);
    const gates: boolean[] = [];
    node.requestFollowerRead({ committed() {}, other() {}, gate: (_gate, isOpen) => gates.push(isOpen) }, 1);
    await pass([running]);
    assert.deepEqual([mock.calls.at(-1)?.arguments, gates], [[isReluctant], [isConfirmed]], condition);
  }
});

test("after a full restart, a standby confirms no read until the leader has set the log time", async () => {
  const list = new SharedList(2);
  const running = await aNode(1, list);
  const { node, status } = running;
  list.lead(2);
  node.work();
  for (const isLogTimeWarm of [false, true]) {
    node.clock.heard(2, { logTimeMs: 5000, isLogTimeWarm, wallMs: 1e12 }, true);
    const gates: boolean[] = [];
    node.requestFollowerRead({ committed() {}, other() {}, gate: (_gate, isOpen) => gates.push(isOpen) }, 1);
    await pass([running]);
    assert.deepEqual([gates, status.get("logTimeWarm")], [[isLogTimeWarm], Number(isLogTimeWarm)]);
  }
});

test("a stop is recorded as clean only for a verified state, and not at all for an unchecked one", async (t) => {
  const check = t.mock.method(SimulatedStatePort.prototype, "check", () => {});
  for (const [state, cleanFlags] of [
    ["verified", [true]],
    ["being scanned", [false]],
    ["unchecked", []],
  ] as const) {
    const list = new SharedList(2);
    const running = await aNode(1, list, [], state === "verified");
    const { node, status } = running;
    t.mock.method(node.log.checkpoints, "position", () => ({ index: 2, term: 2, membership: MEMBERSHIP }));
    const record = t.mock.method(node.log.checkpoints, "record");
    list.lead(1);
    await pass([running]);
    if (state === "being scanned") check.mock.calls.at(-1)?.arguments[0]?.(true);
    const closed = t.mock.fn();
    node.close(closed);
    await pass([running]);
    const recorded = record.mock.calls.map((call) => call.arguments[1]);
    assert.deepEqual([recorded, closed.mock.callCount(), status.get("openTerm")], [cleanFlags, 1, 0], state);
  }
});

test("a checkpoint follows a crash immediately, so that repeated crashes do not lengthen the replay", async (t) => {
  const list = new SharedList(2);
  const running = await aNode(1, list, [], false);
  const begin = t.mock.method(running.node.checkpoints, "begin");
  await pass([running]);
  assert.notEqual(begin.mock.callCount(), 0);
});

test("draining ends when all committed entries are applied, or when the node has stopped", async () => {
  for (const stop of ["stopServing", "close", "abandon"] as const) {
    const list = new SharedList(2);
    const { node, due } = await aNode(1, list);
    list.lead(2);
    if (stop !== "stopServing") node.work();
    node[stop](() => {});
    node.stopServing();
    assert.equal(node.applyCommitted(), stop === "stopServing", stop);
    await due.shift()?.();
    assert.deepEqual([node.applyCommitted(), node.machine.position], [false, stop === "stopServing" ? 2 : 1]);
  }
});

test("a leader rejects writes while its disk is full or a backlog exceeds its limit", async () => {
  const { maxUnapplied, maxUnwrittenBytes } = DEFAULT_NODE_LIMITS;
  for (const [space, unapplied, pendingBytes, reason] of [
    ["ample", maxUnapplied, maxUnwrittenBytes, undefined],
    ["none", 0, 0, "the disk is full"],
    ["ample", maxUnapplied + 1, 0, "too many writes are waiting to be applied"],
    ["ample", 0, maxUnwrittenBytes + 1, "too many writes are waiting for the disk"],
  ] as const) {
    const list = new SharedList(2);
    const running = await aNode(1, list);
    list.lead(1);
    await pass([running]);
    running.status.set("writeRoom", diskSpaceNumber(space));
    Object.assign(running.node.log, { applied: list.lastIndex - unapplied, pendingBytes });
    const expected = reason
      ? [{ kind: "busy", reason }, undefined]
      : [{ kind: "committed", version: 3 }, "a"];
    assert.deepEqual([await write(running, [running], "a"), running.valueNow()], expected);
  }
});

test("a standby gives up a read that the leader does not confirm within 500 ms plus the slack", async () => {
  const list = new SharedList(2);
  list.lead(2);
  const { node, status } = await aNode(1, list);
  status.set("slackMs", 100);
  node.clock.heard(2, { logTimeMs: 1e12, isLogTimeWarm: true, wallMs: 1e12 }, true);
  node.log.isCutOff = true;
  const gates: boolean[] = [];
  node.requestFollowerRead({ committed() {}, other() {}, gate: (_gate, isOpen) => gates.push(isOpen) }, 1);
  node.work();
  const gatesAfter = (ms: number): boolean[] => {
    advance(ms);
    node.tick();
    return [...gates];
  };
  assert.deepEqual([gatesAfter(599), gatesAfter(1)], [[], [false]]);
});

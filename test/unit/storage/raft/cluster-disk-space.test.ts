import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { PeerBatch, PeerNote } from "#raft/node/ports.ts";
import { type DiskSpaceLevel, diskSpaceNumber, diskSpaceOf } from "#storage/disk/disk-space.ts";
import { ClusterDiskSpace } from "#storage/raft/cluster-disk-space.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const MEMBERSHIP = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };
const append = (bytes: number) => ({
  kind: "append",
  entries: [{ kind: "data", data: new Uint8Array(bytes) }],
});

function batchOf(level: DiskSpaceLevel, messages: object[] = [], note: Partial<PeerNote> = {}): PeerBatch {
  return {
    note: { diskRoom: diskSpaceNumber(level), isEligible: true, ...note },
    messages,
  } as unknown as PeerBatch;
}

/** Node 1, after it has heard the levels of nodes 2 and 3. */
function aNode(own: DiskSpaceLevel, ...peers: DiskSpaceLevel[]) {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const time = { nowMs: 0 };
  const space = new ClusterDiskSpace(1, status, { monotonicMs: () => time.nowMs });
  status.set("diskRoom", diskSpaceNumber(own));
  for (const [at, level] of peers.entries()) space.receive(at + 2, batchOf(level));
  const check = (): DiskSpaceLevel => {
    space.check(MEMBERSHIP);
    return diskSpaceOf(status.get("writeRoom"));
  };
  return { space, time, check, ofCluster: check() };
}

test("writes go on while the disks of a majority have room", () => {
  assert.equal(aNode("ample", "ample", "ample").ofCluster, "ample");
  assert.equal(aNode("ample", "none", "ample").ofCluster, "ample");
  assert.equal(aNode("short", "ample", "ample").ofCluster, "ample");
});

test("they end when a majority is short, whoever leads, and with a leader that cannot write at all", () => {
  assert.equal(aNode("ample", "short", "short").ofCluster, "short");
  assert.equal(aNode("short", "short", "ample").ofCluster, "short");
  assert.equal(aNode("ample", "none", "reserved").ofCluster, "reserved");
  assert.equal(aNode("ample", "none", "none").ofCluster, "none");
  assert.equal(aNode("none", "ample", "ample").ofCluster, "none");
});

test("the room of a silent member does not count", () => {
  const { space, time, check } = aNode("short", "reserved", "ample");
  time.nowMs = 4000;
  space.receive(2, batchOf("reserved"));
  assert.deepEqual([check(), space.isOutranked], ["reserved", false]);
});

test("a node is outranked only by a voter with more room that could lead", () => {
  assert.equal(aNode("short", "short", "ample").space.isOutranked, true);
  const { space, check } = aNode("short", "short");
  space.receive(3, batchOf("ample", [], { isEligible: false }));
  space.receive(4, batchOf("ample"));
  check();
  assert.equal(space.isOutranked, false);
});

test("among nearly full disks, only a lasting difference moves the leadership", () => {
  for (const [own, expected] of [
    ["none", [false, true]],
    ["short", [false, false]],
  ] as const) {
    const { space, time, check } = aNode(own, "short", "reserved");
    const atFirst = space.isOutranked;
    time.nowMs = 2000;
    check();
    assert.deepEqual([atFirst, space.isOutranked], expected);
  }
});

test("only the members with the most room are offered as successors", () => {
  const { space } = aNode("none", "reserved", "short");
  const isOffered = (id: number, level: DiskSpaceLevel) => space.receive(id, batchOf(level)).note.isEligible;
  assert.deepEqual([isOffered(2, "reserved"), isOffered(3, "short")], [false, true]);
});

test("a node without space stores no data, except what a new leader needs to serve reads", () => {
  const messages = [append(1), append(0), { kind: "heartbeat" }, { kind: "vote" }, { kind: "snapshot" }];
  const taken = (own: DiskSpaceLevel, note = {}) =>
    aNode(own).space.receive(2, batchOf("ample", messages, note)).messages;
  assert.deepEqual(taken("reserved"), messages);
  assert.deepEqual(taken("none"), messages.slice(1, 4));
  assert.deepEqual(taken("none", { opensTerm: true }), messages);
});

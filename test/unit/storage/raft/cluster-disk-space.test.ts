import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { ClusterDiskSpace } from "#storage/raft/cluster-disk-space.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const MEMBERSHIP = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };

const batchOf = (diskRoom: number, ...kinds: string[]): PeerBatch =>
  ({ note: { diskRoom }, messages: kinds.map((kind) => ({ kind, entries: [{}] })) }) as unknown as PeerBatch;

/** The room for writes that node 1 reports when the disks of 1, 2 and 3 have this room. */
function writeRoom(own: number, second: number, third: number): number {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const room = new ClusterDiskSpace(1, status);
  status.set("diskRoom", own);
  room.receive(2, batchOf(second));
  room.receive(3, batchOf(third));
  room.check(MEMBERSHIP);
  return status.get("writeRoom");
}

test("writes go on while the disks of a majority have room", () => {
  assert.equal(writeRoom(0, 0, 0), 0);
  assert.equal(writeRoom(0, 2, 0), 0);
  assert.equal(writeRoom(1, 0, 0), 0);
});

test("they end when a majority is short, whoever leads, and with a leader that cannot write at all", () => {
  assert.equal(writeRoom(0, 1, 1), 1);
  assert.equal(writeRoom(1, 1, 0), 1);
  assert.equal(writeRoom(0, 2, 2), 2);
  assert.equal(writeRoom(2, 0, 0), 2);
});

test("a node whose disk takes nothing more takes no entries, and still hears its leader", () => {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const room = new ClusterDiskSpace(1, status);
  const kinds = () =>
    room.receive(2, batchOf(0, "append", "heartbeat", "vote")).messages.map(({ kind }) => kind);
  assert.deepEqual(kinds(), ["append", "heartbeat", "vote"]);
  status.set("diskRoom", 2);
  assert.equal(room.check(MEMBERSHIP), true);
  assert.deepEqual(kinds(), ["heartbeat", "vote"]);
});

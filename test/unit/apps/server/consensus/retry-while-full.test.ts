import assert from "node:assert/strict";
import { test } from "node:test";
import { awaitCompactions, retryWhileFull } from "#apps/server/consensus/state-room.ts";
import { diskSpaceNumber } from "#storage/disk/disk-space.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { aDiskRoom } from "#test/disk-room.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";

test("a write that finds the disk full asks for its space, and is repeated only once it has that", async () => {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const releases = [0, 0.5, 1];
  let freeBytes = 0;
  using _disk = fakeFreeBytes(() => {
    freeBytes = (releases.shift() ?? 1) * status.get("diskWanted");
    return freeBytes;
  });
  let tries = 0;
  const write = async () => {
    tries++;
    if (freeBytes < 500_000) throw new Error("IO error: 000005.log: No space left on device");
  };
  await retryWhileFull(write, () => 500_000, { room: aDiskRoom(status), dataDirectory: "/" });
  assert.deepEqual([tries, status.get("diskWanted")], [2, 0]);
});

test("any other failure is told at once", async () => {
  const write = () => Promise.reject(new Error("IO error: bad sector"));
  await assert.rejects(
    retryWhileFull(write, () => 1, { room: aDiskRoom(), dataDirectory: "/" }),
    /bad sector/,
  );
});

test("a backlog of compactions asks for space, unless the disk has nothing left", async () => {
  for (const [level, expected] of [
    ["ample", []],
    ["short", [true, true]],
    ["none", [false, false]],
  ] as const) {
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    status.set("diskRoom", diskSpaceNumber(level));
    const wanted: boolean[] = [];
    const isBacklogged = () => {
      queueMicrotask(() => wanted.length < 2 && wanted.push(status.get("diskWanted") > 0));
      return wanted.length < 2;
    };
    await awaitCompactions(isBacklogged, { room: aDiskRoom(status), dataDirectory: "/" });
    assert.deepEqual(wanted, expected);
  }
});

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type DiskSpaceLevel,
  defaultReserveBytes,
  evaluateDiskSpace,
  evaluateInodes,
  isNoSpace,
} from "#storage/disk/disk-space.ts";

const MIB = 1024 * 1024;
const LIMITS = { reserveBytes: 64 * MIB, holdsFile: true };

const evaluate = (
  freeMib: number,
  heldMib: number,
  before: DiskSpaceLevel = "ample",
  { isShrinking = false, wantedMib = 0, levelAgeMs = 0 } = {},
) => {
  const figures = {
    freeBytes: freeMib * MIB,
    heldBytes: heldMib * MIB,
    isShrinking,
    wantedBytes: wantedMib * MIB,
    levelAgeMs,
  };
  const { level, holdBytes } = evaluateDiskSpace(figures, LIMITS, before);
  return [level, holdBytes / MIB];
};

test("while there is room the reserve lies in a file of its size", () => {
  assert.deepEqual(evaluate(10_000, 0), ["ample", 76]);
  assert.deepEqual(evaluate(64, 76), ["ample", 76]);
});

test("once free space goes below the reserve, writes end before any can fail", () => {
  assert.deepEqual(evaluate(63, 76), ["short", 75]);
});

test("the file is given up as far as the reserve needs it", () => {
  assert.deepEqual(evaluate(20, 76, "short"), ["short", 32]);
  assert.deepEqual(evaluate(0, 70, "short"), ["reserved", 12]);
});

test("its last part is for the next start, and is put by again after one", () => {
  assert.deepEqual(evaluate(0, 12, "none"), ["none", 12]);
  assert.deepEqual(evaluate(10, 0, "none"), ["none", 9]);
  assert.deepEqual(evaluate(1, 9, "none"), ["none", 9]);
});

test("nothing is given to a program that fills the disk just now: it would have all of it", () => {
  assert.deepEqual(evaluate(20, 76, "short", { isShrinking: true }), ["short", 76]);
});

test("work that was accepted gets the space that it wants from any part of the file", () => {
  assert.deepEqual(evaluate(0, 76, "short", { isShrinking: true, wantedMib: 16 }), ["reserved", 60]);
  assert.deepEqual(evaluate(1, 12, "none", { wantedMib: 3 }), ["none", 10]);
  assert.deepEqual(evaluate(8, 5, "none", { wantedMib: 8 }), ["none", 5]);
});

test("logins stop at three quarters of the reserve, and before the free space ends", () => {
  assert.deepEqual(evaluate(48, 12, "short"), ["short", 12]);
  assert.deepEqual(evaluate(47, 12, "short"), ["reserved", 12]);
  assert.deepEqual(evaluate(53, 12, "reserved"), ["reserved", 12]);
  assert.deepEqual(evaluate(54, 12, "reserved"), ["short", 12]);
  assert.deepEqual(evaluate(15, 76, "short", { isShrinking: true }), ["reserved", 76]);
});

test("a disk that another program has filled once accepts logins when the file is released", () => {
  assert.deepEqual(evaluate(0, 76), ["reserved", 12]);
  assert.deepEqual(evaluate(64, 12, "reserved"), ["short", 12]);
});

test("cleanup may use all but the last 4 MiB", () => {
  assert.deepEqual(evaluate(4, 12, "reserved"), ["reserved", 12]);
  assert.deepEqual(evaluate(3, 12, "reserved"), ["none", 12]);
  assert.deepEqual(evaluate(4, 12, "none"), ["none", 12]);
});

test("writes come back with some room to spare, not with the first byte", () => {
  assert.deepEqual(evaluate(141, 12, "short"), ["short", 12]);
  assert.deepEqual(evaluate(146, 12, "short"), ["ample", 76]);
});

test("a volume that has no room to spare accepts writes again a little later", () => {
  assert.deepEqual(evaluate(128, 12, "short", { levelAgeMs: 10_000 }), ["ample", 76]);
});

test("a reserve of nothing turns all of it off", () => {
  const figures = { freeBytes: 0, heldBytes: 0, isShrinking: false, wantedBytes: 0, levelAgeMs: 0 };
  const limits = { reserveBytes: 0, holdsFile: true };
  assert.deepEqual(evaluateDiskSpace(figures, limits, "ample"), { level: "ample", holdBytes: 0 });
});

test("the standard reserve grows with the data, up to a limit", () => {
  assert.equal(defaultReserveBytes(0), 12 * MIB);
  assert.equal(defaultReserveBytes(20 * MIB), 32 * MIB);
  assert.equal(defaultReserveBytes(10_000 * MIB), 64 * MIB);
});

test("want of space is known by number, name and LevelDB's words", () => {
  assert.ok(isNoSpace(Object.assign(new Error("write"), { code: "ENOSPC" })));
  assert.ok(isNoSpace(new Error("x", { cause: new Error("IO error: a.ldb: No space left on device") })));
  assert.ok(!isNoSpace(Object.assign(new Error("write"), { code: "EIO" })));
});

test("the thresholds for inodes shrink with a small volume", () => {
  const steady = { heldInodes: 0, isShrinking: false, wantedBytes: 0, levelAgeMs: 0 };
  const levelAt = (freeInodes: number, totalInodes: number) =>
    evaluateInodes({ ...steady, freeInodes, totalInodes }, true, "ample").level;
  assert.deepEqual([levelAt(38, 64), levelAt(6, 64), levelAt(38, 1000)], ["ample", "reserved", "short"]);
});

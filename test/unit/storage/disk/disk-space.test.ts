import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type DiskSpaceLevel,
  defaultReserveBytes,
  evaluateDiskSpace,
  isNoSpace,
} from "#storage/disk/disk-space.ts";

const MIB = 1024 * 1024;
const LIMITS = { reserveBytes: 64 * MIB, holdsFile: true };

const evaluate = (
  freeMib: number,
  heldMib: number,
  before: DiskSpaceLevel = "ample",
  isShrinking = false,
) => {
  const figures = { freeBytes: freeMib * MIB, heldBytes: heldMib * MIB, isShrinking };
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
  assert.deepEqual(evaluate(10, 76, "short"), ["short", 22]);
  assert.deepEqual(evaluate(0, 70, "short"), ["short", 12]);
});

test("its last part is for the next start, and is put by again after one", () => {
  assert.deepEqual(evaluate(0, 12, "none"), ["none", 12]);
  assert.deepEqual(evaluate(10, 0, "none"), ["none", 6]);
  assert.deepEqual(evaluate(4, 6, "none"), ["none", 6]);
});

test("nothing is given to a program that fills the disk just now: it would have all of it", () => {
  assert.deepEqual(evaluate(10, 76, "short", true), ["short", 76]);
});

test("with less than half of the reserve nothing is written", () => {
  assert.deepEqual(evaluate(31, 12, "short"), ["none", 12]);
  assert.deepEqual(evaluate(33, 12, "none"), ["none", 12]);
  assert.deepEqual(evaluate(37, 12, "none"), ["short", 12]);
});

test("writes come back with some room to spare, not with the first byte", () => {
  assert.deepEqual(evaluate(141, 12, "short"), ["short", 12]);
  assert.deepEqual(evaluate(146, 12, "short"), ["ample", 76]);
});

test("a reserve of nothing turns all of it off", () => {
  const figures = { freeBytes: 0, heldBytes: 0, isShrinking: false };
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

import assert from "node:assert/strict";
import { mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";

const MIB = 1024 * 1024;
const FREE = 100_000 * MIB;

for (const [what, inodes, expected] of [
  ["few free inodes limit the free space", { files: 1000, ffree: 3 }, 3 * MIB],
  ["a small fixed number of free inodes limits nothing", { files: 1000, ffree: 1000 }, FREE],
  ["a file system without inodes has no such limit", { files: 0, ffree: 0 }, FREE],
  ["nor has one that reports no free inodes and still creates files", { files: 1000, ffree: 0 }, FREE],
] as const)
  test(what, async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-disk-"));
    using _disk = fakeFreeBytes(() => FREE, inodes);
    assert.equal(await freeBytesAt(directory.path), expected);
    assert.deepEqual(readdirSync(directory.path), []);
  });

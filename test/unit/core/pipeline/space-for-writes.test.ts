import assert from "node:assert/strict";
import { test } from "node:test";
import { requireSpace, type SpaceForWrites } from "#core/pipeline/space-for-writes.ts";

const roomOf = (level: SpaceForWrites["level"]): SpaceForWrites => ({
  level,
  fullDisk: "the disk of node a",
});

test("while disks are nearly full only what makes room or lets somebody in is written", () => {
  requireSpace(roomOf("ample"), "data");
  requireSpace(roomOf("short"), "login");
  assert.throws(() => requireSpace(roomOf("short"), "data"), {
    code: "disk_full",
    message:
      "not stored: the disk of node a is full: free some space on it, or delete secrets; reads, deletes and logins still work",
  });
});

test("logins stop before they take the room for cleanup", () => {
  requireSpace(roomOf("reserved"), "cleanup");
  assert.throws(() => requireSpace(roomOf("reserved"), "login"), { code: "disk_full" });
});

test("with the reserve used up nothing is", () => {
  assert.throws(() => requireSpace(roomOf("none"), "cleanup"), { code: "disk_full" });
});

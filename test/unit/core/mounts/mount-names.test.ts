import assert from "node:assert/strict";
import { test } from "node:test";
import { mountPath } from "#core/mounts/mount-names.ts";

test("slashes around a mount's path do not count, and a million within it are rejected at once", () => {
  assert.equal(mountPath("//team/kv///"), "team/kv/");
  const startedMs = performance.now();
  assert.throws(() => mountPath(`a${"/".repeat(1_000_000)}b`), /a mount path must have/);
  assert.ok(performance.now() - startedMs < 10_000);
});

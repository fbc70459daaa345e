import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { requireUnlocked } from "#storage/level/level-database.ts";
import { requireNoRepair, takeRepairLock } from "#storage/level/repair-lock.ts";

test("a repair holds its lock until it ends, and leaves nothing behind", async () => {
  using data = mkdtempDisposableSync(join(tmpdir(), "coffer-repair-lock-"));
  for (let repair = 0; repair < 2; repair++) {
    await using _lock = await takeRepairLock(data.path);
    await assert.rejects(requireUnlocked(join(data.path, "repair.lock")), /in use by another process/);
  }
  assert.deepEqual(readdirSync(data.path), []);
});

test("the lock of a killed repair does not prevent a start", async () => {
  using data = mkdtempDisposableSync(join(tmpdir(), "coffer-repair-lock-"));
  for (const name of ["state", "repair.lock"]) mkdirSync(join(data.path, name));
  await requireNoRepair(data.path);
  assert.deepEqual(readdirSync(data.path), ["state"]);
});

import assert from "node:assert/strict";
import { mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { isCorruption, requireCurrent } from "#storage/level/level-database.ts";
import { StateDamageError } from "#storage/storage-errors.ts";

test("a full disk or a closed database is not corruption", () => {
  for (const code of ["LEVEL_CORRUPTION", "LEVEL_IO_ERROR", "LEVEL_DATABASE_NOT_OPEN", "ENOSPC"])
    assert.equal(
      isCorruption(Object.assign(new Error("failed"), { code })),
      code === "LEVEL_CORRUPTION",
      code,
    );
  for (const other of [new Error("failed"), "failed", undefined]) assert.equal(isCorruption(other), false);
});

test("data files without CURRENT are damage, because LevelDB would delete them", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-current-"));
  for (const [names, isDamaged] of [
    [["LOCK", "LOG"], false],
    [["LOCK", "000005.ldb"], true],
    [["000003.log"], true],
    [["000005.ldb", "CURRENT"], false],
  ] as const) {
    for (const name of names) writeFileSync(join(directory.path, name), "");
    const check = requireCurrent(directory.path);
    await (isDamaged ? assert.rejects(check, StateDamageError) : check);
    for (const name of names) rmSync(join(directory.path, name));
  }
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { isCorruption } from "#lib/base/is-corruption.ts";

test("a full disk or a closed database is not corruption", () => {
  for (const code of ["LEVEL_CORRUPTION", "LEVEL_IO_ERROR", "LEVEL_DATABASE_NOT_OPEN", "ENOSPC"])
    assert.equal(
      isCorruption(Object.assign(new Error("failed"), { code })),
      code === "LEVEL_CORRUPTION",
      code,
    );
  for (const other of [new Error("failed"), "failed", undefined]) assert.equal(isCorruption(other), false);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { condensed } from "#apps/cli/commands/operator/inspect-snapshot.ts";

test("a table of thousands of folders shows their first segments instead", () => {
  const folders = Array.from({ length: 300 }, (_, at) => ({ name: `expiry/${at}`, count: 2, bytes: 10 }));
  const few = [{ name: "core/seal", count: 1, bytes: 7 }];
  assert.deepEqual(condensed([...folders, ...few]), [
    { name: "expiry", count: 600, bytes: 3000 },
    { name: "core", count: 1, bytes: 7 },
  ]);
  assert.equal(condensed(few), few);
});

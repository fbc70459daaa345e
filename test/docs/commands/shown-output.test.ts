import assert from "node:assert/strict";
import { test } from "node:test";
import { runInShell } from "#test/tour/run-tour.ts";
import { assertShown, noteShown } from "#test/tour/shown-output.ts";

const printed = (commands: string, shown: string): string =>
  runInShell(`${commands}\n${noteShown(shown)}`, import.meta.dirname);

const TABLE = "printf 'Key         Value\\n---         -----\\npassword    a1\\nusername    b2\\n'";

test("a command's output matches its page, except for times, IDs and tokens", () => {
  assertShown(printed("printf first", "first"));
  assertShown(
    printed("echo it\\'s; echo 'created 2026-12-23T05:34:39.617Z'", "created 2025-01-01T00:00:00Z"),
  );
  assertShown(printed("echo 'lease database/creds/reader/85D2'", "lease database/creds/reader/…"));
  assertShown(printed(TABLE, "username, password"));
});

test("another value, a missing row and a line too many are noticed", () => {
  for (const [commands, shown] of [
    ["printf second", "first"],
    ["echo first; echo more", "first"],
    [TABLE, "username, lease_id"],
  ] as const)
    assert.throws(() => assertShown(printed(commands, shown)), /the page shows/);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { playWorlds } from "#test/guard/find-difference.ts";
import { startServer } from "#test/server-for-tests.ts";

const WORLDS = 20;

test("random users in random namespaces get what the manual's rules give them", async () => {
  await using server = await startServer();
  const differences: string[] = [];
  await playWorlds(server, {
    seed: 1,
    isForVault: false,
    goesOn: (played) => played < WORLDS && differences.length === 0,
    report: (difference) => differences.push(difference),
  });
  assert.deepEqual(differences, []);
});

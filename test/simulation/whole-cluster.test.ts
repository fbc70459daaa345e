// A sample of `npm run sim -- cluster`.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { runProgram } from "#test/mutants/run-program.ts";
import { firstSeed, seedCount } from "#test/seeds.ts";

const MAX_CPU_SECONDS = 3600;

async function simulate(...args: string[]): Promise<void> {
  const root = join(import.meta.dirname, "../..");
  const { status, output } = await runProgram(
    root,
    ["scripts/test/sim-cluster.ts", ...args],
    MAX_CPU_SECONDS,
  );
  assert.equal(status, 0, output);
}

// The first four seeds have each story once, Shamir and transit seals, shared storage, and a database.
test("three whole servers keep their promises under faults", () =>
  simulate("--from", String(firstSeed()), "--seeds", String(seedCount(4))));

test("a seed replays exactly", () => simulate("--from", "6", "--seeds", "1", "--twice"));

test("the models notice a standby that reads without asking the leader", () =>
  simulate("--bug", "standby reads unconfirmed", "--seeds", "10"));

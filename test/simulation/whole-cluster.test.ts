// A sample of `npm run sim -- cluster`. It has its own process, whose uncaught errors belong to simulated threads.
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

test("three whole servers keep their promises under faults", () =>
  simulate("--from", String(firstSeed()), "--seeds", String(seedCount(5))));

// Seeds 12 and 13 are short, and both restore a snapshot and block revocations.
test("credentials end and rotate on time under pauses, restores and faults", () =>
  simulate("--accounts", "--from", String(firstSeed() + 11), "--seeds", String(seedCount(2))));

test("a seed replays exactly", () => simulate("--from", "7", "--seeds", "1", "--twice"));

test("the models notice a standby that reads without asking the leader", () =>
  simulate("--bug", "standby reads unconfirmed", "--seeds", "10"));

// The short form of `npm run sim -- sites`: two or three sites that take over from each other.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { type SitesResult, simulateSites } from "#test/simulation/sites/simulate-sites.ts";
import { INCIDENTS } from "#test/simulation/sites/site-incidents.ts";

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13];

test("what a site has answered is there after a take-over, or in its list", async () => {
  const results: SitesResult[] = [];
  for (const seed of SEEDS) results.push(await simulateSites(seed, new SeededRandom(seed)));
  const sum = (of: (result: SitesResult) => number): number =>
    results.reduce((total, one) => total + of(one), 0);
  assert.ok(sum(({ failovers }) => failovers) >= SEEDS.length);
  assert.ok(sum(({ rivalries }) => rivalries) > 0, "two took over at the same time");
  assert.ok(sum(({ received }) => received) > 500);
  assert.ok(sum(({ lost }) => lost) > 0, "some site went on after the link was cut");
  assert.ok(sum(({ kept }) => kept) > 0 && sum(({ renewed }) => renewed) > 0, "both ways to follow");
  assert.ok(sum(({ interrupted }) => interrupted) > 0, "some change was resumed after a power loss");
  const incidents = new Set(results.flatMap((result) => result.incidents));
  assert.deepEqual(
    incidents,
    new Set([...INCIDENTS, "restart without a leader", "canceled failover", "repair during a failover"]),
  );
});

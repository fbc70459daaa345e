// The short form of `npm run sim -- effects`.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { drawPlan } from "#test/effects/simulation/plan.ts";
import { simulate } from "#test/effects/simulation/simulate.ts";

const SEEDS_A_TEST = 20;

describe("leases and other servers agree in the end, whatever went wrong", () => {
  test("seeds that found something once", async () => {
    for (const seed of [1238, 1629, 6732, 6965, 9331]) {
      const { broken, events } = await simulate(drawPlan(seed));
      assert.equal(broken, undefined, `seed ${seed}, after:\n${events.join("\n")}`);
    }
  });
  test("leased passwords and password histories", async () => {
    for (let seed = 1; seed <= SEEDS_A_TEST; seed++) {
      const { broken, events } = await simulate(drawPlan(seed, true));
      assert.equal(broken, undefined, `seed ${seed} with --passwords, after:\n${events.join("\n")}`);
    }
  });
  for (let from = 1; from <= 200; from += SEEDS_A_TEST) {
    test(`seeds ${from} to ${from + SEEDS_A_TEST - 1}`, async () => {
      for (let seed = from; seed < from + SEEDS_A_TEST; seed++) {
        const { broken, events } = await simulate(drawPlan(seed));
        assert.equal(broken, undefined, `seed ${seed}, after:\n${events.join("\n")}`);
      }
    });
  }
});

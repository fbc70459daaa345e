// The simulation throws if a token's remaining TTL differs from the true one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ClockPlan, drawYear, simulateClocks } from "#test/simulation/clocks/simulate-clocks.ts";

const PLANS: Record<string, ClockPlan> = {
  "a restart after a clock step": {
    nodes: 1,
    first: "all clocks step forward",
    steps: ["all nodes restart"],
  },
  "an outage that one clock hides": { nodes: 3, steps: ["a bare majority returns with a stopped clock"] },
  "a DR failover to a fast clock": { nodes: 3, steps: ["a site with a fast clock fails over"] },
  "a DR failover from five voters": { nodes: 5, steps: ["a site with a fast clock fails over"] },
  "restores after steps forward": { nodes: 3, steps: Array(4).fill("a restore undoes a step forward") },
  "a restore after a step back": { nodes: 1, steps: ["a restore follows a step back"] },
  "a year on one node": drawYear(3),
  "a year on three nodes": drawYear(1),
};

for (const [name, plan] of Object.entries(PLANS))
  test(`tokens live for their TTLs through ${name}`, () => assert.doesNotReject(simulateClocks(1, plan)));

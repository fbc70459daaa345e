// The simulation throws if reads stop, cleanup finds no room, or space does not return.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CAUSES, simulateDisks } from "#test/simulation/disks/simulate-disks.ts";

for (const cause of CAUSES)
  test(`a cluster recovers from disks that ${cause} have filled`, () =>
    assert.doesNotReject(simulateDisks(1, cause)));

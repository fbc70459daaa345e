import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";

test("a joining node writes nothing and has no members until it gets a snapshot", async () => {
  const [log, store] = [new SlowLog(), new SimulatedStateStore()];
  const { machine, ...start } = await openState({ log, store: storeOf(store), beginWith: undefined });
  assert.deepEqual(start, { membership: EMPTY_MEMBERSHIP, isVerified: true });
  assert.deepEqual([machine.position, store.size, log.waiting], [0, 0, 0]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSharedMemory } from "#apps/server/threads/shared-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { createCoreResources, type ThreadDependencies } from "#core/pipeline/core-resources.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";

test("a node may be sealed at the very moment in which it hears of another keyring", () => {
  const memory = createSharedMemory();
  const { barrier, cache } = createCoreResources({ memory } as unknown as ThreadDependencies);
  // Another thread seals it between two looks.
  const looks = [false, true];
  Object.defineProperty(barrier, "isSealed", { get: () => looks.shift() });
  const changes = new ChangeRingWriter(memory.changes);
  changes.append(KEYRING_KEY);
  changes.publish();
  cache.refresh();
  assert.deepEqual(looks, []);
});

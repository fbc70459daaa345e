import assert from "node:assert/strict";
import { test } from "node:test";
import { LoadHistory } from "#apps/server/threads/idle-collection.ts";

/** The periods after which a collection is due. */
function collections(cpuShares: readonly number[]): number[] {
  const history = new LoadHistory();
  return cpuShares.flatMap((share, at) => (history.add(share) ? [at] : []));
}

test("memory is collected once, two quiet periods after each load", () => {
  assert.deepEqual(collections([0.9, 0, 0, 0, 0, 0.2, 0.01, 0.01, 0]), [2, 7]);
});

test("a thread that never had a load is not collected", () => {
  assert.deepEqual(collections([0.01, 0.04, 0, 0, 0]), []);
});

test("a recurring or lasting load is not interrupted", () => {
  assert.deepEqual(collections([0.9, 0, 0.9, 0, 0.9, 0.04, 0.04, 0.04]), []);
});

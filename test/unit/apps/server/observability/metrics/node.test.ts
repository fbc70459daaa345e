import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeGauges } from "#apps/server/observability/metrics/node.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

test("a node counts as sealed until self-initialization has finished", () => {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  status.set("unsealed", 1);
  const unsealed = (isPending: boolean) =>
    nodeGauges({ status, nodeId: "one", lockedUsers: () => 0, isSelfInitPending: () => isPending }).find(
      ({ name }) => name === "core.unsealed",
    )?.value;
  assert.deepEqual([unsealed(true), unsealed(false)], [0, 1]);
});

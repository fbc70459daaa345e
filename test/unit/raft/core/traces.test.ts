import assert from "node:assert/strict";
import { test } from "node:test";
import { externalData } from "#test/external-data.ts";
import { describeSuite, runSuite } from "#test/raft-traces/run-suite.ts";

const { folder, skip } = externalData("raft-traces");

test("etcd's interaction traces and data-driven cases are reproduced", { skip }, () => {
  const result = runSuite(folder);
  assert.deepEqual(result.failures, []);
  // A later checkout may have more.
  assert.ok(result.traces.total >= 27 && (result.cases?.total ?? 0) >= 185, describeSuite(result));
});

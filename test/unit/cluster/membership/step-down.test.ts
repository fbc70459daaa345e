import assert from "node:assert/strict";
import { test } from "node:test";
import {
  MembershipOperations,
  type MembershipOperationsOptions,
} from "#cluster/membership/membership-operations.ts";

test("a step-down goes through the handover that waits for external calls", async () => {
  const steps: string[] = [];
  const options = {
    thread: { status: { role: "leader" } },
    cluster: { consensus: { call: async (method: string) => void steps.push(method) } },
    handOver: async () => void steps.push("handOver"),
  };
  await new MembershipOperations(options as unknown as MembershipOperationsOptions).stepDown();
  assert.deepEqual(steps, ["handOver"]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  MembershipOperations,
  type MembershipOperationsOptions,
} from "#cluster/membership/membership-operations.ts";

function stepDown({ otherVoters, roleAfterHandOver }: { otherVoters: number; roleAfterHandOver: string }) {
  const status = { role: "leader", get: () => otherVoters };
  const handOver = async () => void Object.assign(status, { role: roleAfterHandOver });
  const options = { thread: { status }, cluster: {}, handOver };
  return new MembershipOperations(options as unknown as MembershipOperationsOptions).stepDown();
}

test("a step-down succeeds once the handover has moved leadership", async () => {
  await assert.doesNotReject(stepDown({ otherVoters: 2, roleAfterHandOver: "follower" }));
});

test("a step-down fails if no other voter takes over", async () => {
  await assert.rejects(stepDown({ otherVoters: 2, roleAfterHandOver: "leader" }), /still the leader/);
});

test("a step-down of the only voter succeeds", async () => {
  await assert.doesNotReject(stepDown({ otherVoters: 0, roleAfterHandOver: "leader" }));
});

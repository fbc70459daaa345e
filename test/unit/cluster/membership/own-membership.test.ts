// The step that makes a DR failover final must not report that nothing happened.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import { OwnMembership, type OwnMembershipOptions } from "#cluster/membership/own-membership.ts";

const STEP = { pledge: "p", lineage: { clusterId: "c", lineageId: "second" }, changes: "" };

function pledgedNode(isOpenLeader: boolean) {
  const record = { cluster: { clusterId: "c", lineageId: "first" }, halt: { kind: "pledged", pledge: "p" } };
  const calls: string[] = [];
  let nowMs = 0;
  const options = {
    identity: { record, update: (changes: Partial<NodeRecord>) => Object.assign(record, changes) },
    consensus: { call: async (method: string) => void calls.push(method) },
    status: { isOpenLeader },
    clock: { monotonicMs: () => (nowMs += 60_000) },
  };
  return { membership: new OwnMembership(options as never as OwnMembershipOptions), calls };
}

test("leading succeeds although the node is still applying its log", async () => {
  await assert.doesNotReject(pledgedNode(false).membership.lead(STEP));
});

test("a repeated request to lead succeeds, and starts the lineage once", async () => {
  const { membership, calls } = pledgedNode(true);
  await membership.lead(STEP);
  await membership.lead(STEP);
  assert.deepEqual(calls, ["lead"]);
});

test("a node does not lead under another pledge", async () => {
  await assert.rejects(pledgedNode(true).membership.lead({ ...STEP, pledge: "q" }), /nothing was changed/);
});

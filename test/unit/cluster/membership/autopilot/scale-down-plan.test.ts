// Which members depart when a StatefulSet shrinks, and in which steps.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MemberHealth } from "#cluster/membership/autopilot/autopilot-plan.ts";
import { departingMembers, scaleDownStep } from "#cluster/membership/autopilot/scale-down-plan.ts";

const LAST = 5000;
const DOWN = { connectedForMs: 0 };
const NON_VOTER = { isVoter: false };

function pod(incarnation: number, nodeId = `vault-${incarnation}`) {
  return { incarnation, nodeId, clusterAddr: `${nodeId}.vault-internal:8201` };
}

/** Five voters, of which 0 leads and 3 and 4 depart. */
function step(changes: Record<number, Partial<MemberHealth>> = {}, isDrained = false) {
  const seen = { match: LAST, heardMsAgo: 0, connectedForMs: 60_000, isHealthy: true, isDead: false };
  const members = [0, 1, 2, 3, 4].map((incarnation) => ({
    ...{ incarnation, isVoter: true, wantsVote: true, isLeader: incarnation === 0 },
    ...seen,
    ...changes[incarnation],
  }));
  return scaleDownStep(members, { departing: new Set([3, 4]), isDrained }, LAST);
}

test("pods beyond the replica count depart, but none at zero replicas", () => {
  const pods = [0, 2, 3, 10].map((ordinal) => pod(ordinal));
  assert.deepEqual(departingMembers(pods, pod(0), { name: "vault", replicas: 3 }), new Set([3, 10]));
  assert.deepEqual(departingMembers(pods, pod(0), { name: "vault", replicas: 0 }), new Set());
});

test("members that are not pods of the leader's StatefulSet never depart", () => {
  const others = [
    pod(3, "vault-dr-3"),
    pod(4, "vault-04"),
    { ...pod(5), clusterAddr: "vault-5.example.com:8201" },
    { ...pod(6), site: "west" },
  ];
  const size = { name: "vault", replicas: 3 };
  assert.deepEqual(departingMembers(others, pod(0), size), new Set());
  assert.deepEqual(departingMembers([pod(3)], pod(0, "node1"), size), new Set());
});

test("departing members lose their votes together, even if they are already down", () => {
  assert.deepEqual(step(), { kind: "demote", incarnations: [3, 4] });
  assert.deepEqual(step({ 3: DOWN, 4: DOWN }), { kind: "demote", incarnations: [3, 4] });
});

test("a departing leader first transfers leadership to an unsealed member that remains", () => {
  const changes = { 0: { isLeader: false, isSealed: true }, 4: { isLeader: true } };
  assert.deepEqual(step(changes), { kind: "transfer", incarnation: 1 });
});

test("no member loses its vote unless a majority of the remaining voters is connected and current", () => {
  assert.equal(step({ 1: DOWN })?.kind, "demote");
  assert.equal(step({ 1: DOWN, 2: DOWN }), undefined);
  assert.equal(step({ 1: DOWN, 2: { match: 0 } }), undefined);
});

test("a non-voter is removed when it has drained or disconnected", () => {
  assert.equal(step({ 3: NON_VOTER, 4: NON_VOTER }), undefined);
  assert.deepEqual(step({ 3: NON_VOTER, 4: NON_VOTER }, true), { kind: "release", incarnation: 3 });
  assert.deepEqual(step({ 3: NON_VOTER, 4: { ...NON_VOTER, ...DOWN } }), { kind: "release", incarnation: 4 });
});

// A planned move, step by step, from what any leader sees.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MemberHealth } from "#cluster/membership/autopilot/autopilot-plan.ts";
import { siteMoveStep } from "#cluster/membership/autopilot/site-move-plan.ts";

const LAST = 5000;

function member(incarnation: number, site: string, more: Partial<MemberHealth> = {}): MemberHealth {
  const isVoter = site === "geneva";
  const seen = { match: LAST, heardMsAgo: 0, connectedForMs: 60_000, isHealthy: true, isDead: false };
  return { incarnation, site, isVoter, isLeader: incarnation === 1, wantsVote: true, ...seen, ...more };
}

const geneva = [member(1, "geneva"), member(2, "geneva"), member(3, "geneva")];
const zurich = [member(4, "zurich"), member(5, "zurich"), member(6, "zurich")];
const step = (members: readonly MemberHealth[]) => siteMoveStep(members, "zurich", LAST);

test("one node gets a vote and takes over; then all other votes change at once", () => {
  assert.deepEqual(step([...geneva, ...zurich]), { kind: "promote", incarnations: [4] });
  const voting = [member(4, "zurich", { isVoter: true }), ...zurich.slice(1)];
  assert.deepEqual(step([...geneva, ...voting]), { kind: "hand-over", incarnation: 4 });
  const led = [...geneva, ...voting].map((one) => ({ ...one, isLeader: one.incarnation === 4 }));
  assert.deepEqual(step(led), {
    kind: "settle",
    steps: [
      { action: "add-voter", nodeId: 5 },
      { action: "add-voter", nodeId: 6 },
      { action: "add-learner", nodeId: 1 },
      { action: "add-learner", nodeId: 2 },
      { action: "add-learner", nodeId: 3 },
    ],
  });
});

test("it waits while half of the site is sealed, silent or behind, and names those nodes", () => {
  const [first, second, third] = zurich;
  assert.ok(first && second && third);
  const behind = { ...second, match: LAST - 101 };
  assert.deepEqual(step([...geneva, first, behind, { ...third, isSealed: true }]), {
    kind: "wait",
    unready: [5, 6],
  });
  assert.equal(step([...geneva, first, second, { ...third, isHealthy: false }]).kind, "promote");
});

test("a move that is reversed before its end withdraws the votes that it gave", () => {
  const half = [...geneva, member(4, "zurich", { isVoter: true })];
  assert.deepEqual(siteMoveStep(half, "geneva", LAST), {
    kind: "settle",
    steps: [{ action: "add-learner", nodeId: 4 }],
  });
});

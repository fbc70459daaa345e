import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterStatus, MemberView } from "#cluster/membership/cluster-view.ts";
import { canSpareLeader, presentVoters } from "#cluster/membership/spare-leader.ts";

type Other = "up" | "down" | "sealed" | "silent";

function canSpare(
  others: readonly Other[],
  shared?: Parameters<typeof canSpareLeader>[2],
  leadingMs = 400,
): boolean {
  const states = ["up", ...others];
  const progress = states.map((state, at) => ({
    incarnation: at + 1,
    match: 1,
    connectedMs: state === "down" ? 0 : 60_000,
    heardMsAgo: state === "down" || state === "silent" ? 1e6 : 10,
  }));
  const membership = { voters: progress.map(({ incarnation }) => incarnation) };
  const status = { leader: 1, leadingMs, membership, progress } as unknown as ClusterStatus;
  const members = states.map((state, at) => ({ incarnation: at + 1, isSealed: state === "sealed" }));
  const serving = presentVoters(status, members as MemberView[], shared !== undefined).length;
  return canSpareLeader(status, serving, shared);
}

const CASES: [readonly Other[], boolean][] = [
  [[], true],
  [["up"], true],
  [["up", "up"], true],
  [["up", "down"], false],
  [["up", "sealed"], false],
  [["up", "silent"], false],
  [["up", "up", "up", "down"], true],
  [["up", "up", "down", "down"], false],
];

for (const [others, expected] of CASES)
  test(`a leader beside [${others}] can${expected ? "" : "not"} be spared`, () => {
    assert.equal(canSpare(others), expected);
  });

test("with external storage, the leader waits a minute at most for a majority", () => {
  const spares = (leadingMs: number) => canSpare(["up", "down"], { hadPeers: true }, leadingMs);
  assert.deepEqual([spares(400), spares(61_000)], [false, true]);
});

test("with external storage, the last node that serves is never spared, unless it has always been alone", () => {
  const spares = (hadPeers: boolean) => canSpare([], { hadPeers }, 7_200_000);
  assert.deepEqual([spares(true), spares(false)], [false, true]);
});

test("with external storage, a node that waits for admission lets the last member be spared after a minute", () => {
  const spares = (leadingMs: number) => canSpare([], { hadPeers: true, hasApplicants: true }, leadingMs);
  assert.deepEqual([spares(400), spares(61_000)], [false, true]);
});

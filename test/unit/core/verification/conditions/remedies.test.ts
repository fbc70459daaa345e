import assert from "node:assert/strict";
import { test } from "node:test";
import { CONDITIONS, type ConditionName } from "#core/verification/conditions/catalog.ts";
import { finding } from "#core/verification/conditions/condition.ts";
import { remedyFor } from "#core/verification/conditions/remedies.ts";
import type { ObservedCluster, ObservedNode } from "#core/verification/conditions/verdict.ts";
import { aCluster, situationOf } from "#test/conditions/observed-clusters.ts";

const DOWN = { isConnected: false };
const OUTDATED = { conditions: ["configuration-not-applied"] };
const WRONG_SEAL = { isSealed: true, conditions: ["seal-unusable"] };
const LEADERLESS = { conditions: ["no-leader"] };
const STATES: readonly Partial<ObservedNode>[] = [
  {},
  DOWN,
  OUTDATED,
  WRONG_SEAL,
  { isSealed: true },
  { isVoter: false },
  { conditions: ["disk-stalled"] },
  { conditions: ["node-unchecked"] },
  { withoutRaft: ["c"] },
];
/** Prohibitions and plans have other words. */
const DISRUPTS =
  /(?<!not |no )\b(restart (it|the)|delete the pod|remove-peer|seal the node|stop (all|the node))/i;

function actionsOf(cluster: ObservedCluster): Record<string, string> {
  const situation = situationOf(cluster);
  return Object.fromEntries(
    situation.conditions.map((one) => {
      const { action, fallback } = remedyFor(one, situation);
      return [`${one.name} ${one.node ?? ""}`.trim(), fallback ? `${action}, ${fallback}` : action];
    }),
  );
}

test("no condition of a needed node has a remedy that stops or removes it", () => {
  // A removed node is no member, so it is never needed.
  const names = Object.keys(CONDITIONS).filter((name) => name !== "removed") as ConditionName[];
  let checked = 0;
  for (const storage of ["raft", "shared"] as const)
    for (const [a = {}, b = {}, c = {}] of STATES.flatMap((a) =>
      STATES.flatMap((b) => STATES.map((c) => [a, b, c])),
    )) {
      const situation = situationOf(aCluster({ a, b, c }, "abc", { storage }));
      for (const node of situation.verdict?.needed ?? [])
        for (const name of names) {
          const { text, action, fallback } = remedyFor(finding(name, { node }), situation);
          assert.ok(
            ![action, fallback].some((one) => one === "restart" || one === "remove"),
            `${name}: ${action}`,
          );
          assert.doesNotMatch(text, DISRUPTS);
          checked++;
        }
    }
  assert.ok(checked > 10_000);
});

test("a stalled rollout is rolled back, and no pod is restarted", () => {
  assert.deepEqual(actionsOf(aCluster({ a: OUTDATED, b: OUTDATED, c: WRONG_SEAL })), {
    "configuration-not-applied a": "roll-back",
    "configuration-not-applied b": "roll-back",
    "seal-unusable c": "roll-back",
    "sealed c": "wait",
  });
});

test("an outdated pod is restarted only while all others serve", () => {
  const actionWith = (c: Partial<ObservedNode>) =>
    actionsOf(aCluster({ b: OUTDATED, c }))["configuration-not-applied b"];
  assert.deepEqual([{}, DOWN, { isSealed: true }].map(actionWith), [
    "restart",
    "wait, roll-back",
    "wait, roll-back",
  ]);
});

test("an outdated pod is not restarted if its files have lost the seal, or may not start", () => {
  const situation = situationOf(aCluster({ b: OUTDATED }));
  const outdated = finding("configuration-not-applied", { node: "b" });
  const lists = [
    [outdated, finding("seal-unusable", { node: "b", mayNotReturn: true })],
    [{ ...outdated, mayNotReturn: true }],
  ] as const;
  assert.deepEqual(
    lists.map((conditions) => remedyFor(outdated, { ...situation, conditions }).action),
    ["roll-back", "wait"],
  );
});

test("no serving node is restarted while the seal fails everywhere", () => {
  const failing = { conditions: ["seal-unusable", "configuration-not-applied"] };
  assert.equal(
    actionsOf(aCluster({ a: failing, b: failing, c: failing }))["configuration-not-applied b"],
    "wait",
  );
});

test("a missing member is removed only while the cluster can write", () => {
  const lost = { a: LEADERLESS, b: DOWN, c: DOWN };
  assert.deepEqual(
    [
      aCluster({ b: DOWN }),
      aCluster(lost, "abc", { leader: undefined }),
      aCluster(lost, "abc", { leader: undefined, hasDrSecondary: true }),
      aCluster({ c: { withoutRaft: ["b"] } }),
    ].map((cluster) => actionsOf(cluster)["member-missing b"]),
    ["start, remove", "start, recover", "start, fail-over", "reconnect"],
  );
});

test("a node that is cut off does not take the others for lost", () => {
  for (const hasDrSecondary of [false, true]) {
    const cluster = aCluster({ a: LEADERLESS, b: DOWN, c: DOWN }, "abc", {
      leader: undefined,
      hasDrSecondary,
    });
    const situation = situationOf(cluster);
    for (const one of situation.conditions)
      assert.match(remedyFor(one, situation).text, /may only be cut off and still serve.* Only if /);
  }
});

test("without its database, a node is not told to start voters", () => {
  const a = { conditions: ["no-leader", "storage-unavailable"] };
  const situation = situationOf(aCluster({ a }, "abc", { storage: "shared", leader: undefined }));
  assert.match(
    remedyFor(finding("no-leader", { node: "a" }), situation).text,
    /^Repair the external storage/,
  );
});

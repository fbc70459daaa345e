import assert from "node:assert/strict";
import { test } from "node:test";
import { combine, type NodeReport } from "#core/verification/conditions/cluster-report.ts";
import { finding } from "#core/verification/conditions/condition.ts";
import { memberFindings } from "#core/verification/conditions/member-rules.ts";
import { type ObservedCluster, verdictOf } from "#core/verification/conditions/verdict.ts";
import { aCluster } from "#test/conditions/observed-clusters.ts";

const DOWN = { isConnected: false };
const SEALED = { isSealed: true };
const HUNG = { conditions: ["disk-stalled"] };
const SLOW = { conditions: ["disk-slow"] };
const SHARED = { storage: "shared" } as const;

/** What works, the nodes through which requests fail, and the needed nodes. */
const VERDICTS: readonly [string, ObservedCluster, [string, string, string]][] = [
  ["three healthy voters", aCluster(), ["writes", "", ""]],
  ["a single node", aCluster({}, "a"), ["writes", "", "a"]],
  ["two voters", aCluster({}, "ab"), ["writes", "", "ab"]],
  ["two voters and a non-voter", aCluster({ c: { isVoter: false } }), ["writes", "", "ab"]],
  ["a node that is down", aCluster({ c: DOWN }), ["writes", "c", "ab"]],
  ["one of five down", aCluster({ c: DOWN }, "abcde"), ["writes", "c", ""]],
  ["two nodes down", aCluster({ b: DOWN, c: DOWN }), ["nothing", "abc", ""]],
  ["stale reads", aCluster({ a: { conditions: ["stale-reads"] }, b: DOWN, c: DOWN }), ["reads", "abc", "a"]],
  ["a sealed voter", aCluster({ c: SEALED }), ["writes", "c", ""]],
  ["two sealed voters", aCluster({ b: SEALED, c: SEALED }), ["writes", "bc", "a"]],
  ["a sealed voter beside a lost one", aCluster({ b: SEALED, c: DOWN }), ["writes", "bc", "ab"]],
  ["a hung disk", aCluster({ c: HUNG }), ["writes", "", "ab"]],
  ["two hung disks", aCluster({ b: HUNG, c: HUNG }), ["reads", "", "a"]],
  ["one slow disk", aCluster({ c: SLOW }), ["writes", "", ""]],
  ["two slow disks", aCluster({ b: SLOW, c: SLOW }), ["slow writes", "", ""]],
  ["a member that is behind", aCluster({ c: { conditions: ["member-behind"] } }), ["writes", "", "ab"]],
  ["standbys separated in one direction", aCluster({ b: { withoutRaft: ["c"] } }), ["writes", "", "a"]],
  [
    "a leader without a forwarding port",
    aCluster({ b: { withoutForwarding: ["a"] }, c: { withoutForwarding: ["a"] } }),
    ["writes", "bc", ""],
  ],
  [
    "standbys that cannot forward to each other",
    aCluster({ b: { withoutForwarding: ["c"] }, c: { withoutForwarding: ["b"] } }),
    ["writes", "", "a"],
  ],
  ["two nodes on external storage", aCluster({}, "ab", SHARED), ["writes", "", ""]],
  [
    "the last node on external storage",
    aCluster({ b: DOWN, c: SEALED }, "abc", SHARED),
    ["writes", "bc", "a"],
  ],
];

for (const [name, cluster, expected] of VERDICTS)
  test(`the verdict on ${name}`, () => {
    const { canRead, canWrite, areWritesSlow, failing, needed } = verdictOf(cluster) ?? assert.fail();
    const writes = areWritesSlow ? "slow writes" : "writes";
    const works = canWrite ? writes : canRead ? "reads" : "nothing";
    assert.deepEqual([works, failing.join(""), needed.join("")], expected);
  });

test("there is no verdict while members have no cluster port", () => {
  assert.equal(verdictOf(aCluster({}, "a", { hasUnseenMembers: true })), undefined);
});

test("a standby that cannot reach another gives the leader's verdict", () => {
  const links = { b: { withoutRaft: ["c"] }, c: { withoutRaft: ["b"] } };
  const leader = { name: "a", conditions: [], cluster: aCluster(links), leaderTerm: 1 };
  const standby = { name: "b", conditions: [], cluster: aCluster({ ...links, c: DOWN }) };
  const reports = new Map<string, NodeReport>([leader, standby].map((one) => [one.name, one]));
  assert.deepEqual(combine(standby, reports, 0), combine(leader, reports, 0));
  assert.deepEqual(combine(standby, reports, 0).verdict?.needed, ["a"]);
});

test("during a change of leader, the list explains the verdict and is never empty", () => {
  const namesWith = (leader: string | undefined): string[] => {
    const cluster = aCluster({}, "abc", { leader });
    const reports = new Map([..."abc"].map((name) => [name, { conditions: [], cluster }]));
    const { conditions } = combine({ name: "b", conditions: [], cluster }, reports, 0);
    return conditions.map(({ name, node }) => `${name} ${node}`);
  };
  assert.deepEqual([namesWith(undefined), namesWith("a")], [["no-leader b"], ["node-unchecked a"]]);
});

test("only a failure that keeps the leader from serving stands in for `no-leader`", () => {
  const namesWith = (leader: string | undefined, name: "snapshot-failing" | "audit-blocked"): string[] => {
    const cluster = aCluster({}, "abc", { leader });
    const own = { name: "a", conditions: [{ ...finding(name, { node: "a" }), sinceMs: 0 }], cluster };
    const reports = Object.entries({
      a: own,
      b: { conditions: [], cluster },
      c: { conditions: [], cluster },
    });
    return combine(own, new Map<string, NodeReport>(reports), 0).conditions.map((one) => one.name);
  };
  assert.deepEqual(namesWith(undefined, "snapshot-failing"), ["snapshot-failing", "no-leader"]);
  assert.deepEqual(namesWith("a", "audit-blocked"), ["audit-blocked"]);
});

test("a node that is silent because of its disk has no closed port", () => {
  const found = memberFindings(aCluster({ a: { withoutForwarding: ["c"] }, c: HUNG }));
  assert.deepEqual(
    found.map(({ name }) => name),
    ["quorum-at-risk"],
  );
});

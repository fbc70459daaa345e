import assert from "node:assert/strict";
import { test } from "node:test";
import { finding, Starts } from "#core/verification/conditions/condition.ts";
import { publicConditions } from "#core/verification/conditions/conditions-path.ts";
import { describeConditions } from "#core/verification/conditions/listing.ts";
import { ofUnrenewed } from "#core/verification/conditions/node-rules.ts";

import { aCluster, situationOf } from "#test/conditions/observed-clusters.ts";

const DAY_MS = 86_400_000;

test("a condition keeps its start while its cause changes, and gets a new one after it was absent", () => {
  const starts = new Starts();
  const startAt = (nowMs: number, ...causes: string[]) =>
    starts.follow(
      causes.map((cause) => finding("disk-low", { cause })),
      nowMs,
    )[0]?.sinceMs;
  assert.deepEqual([startAt(1, "a"), startAt(2, "b"), startAt(3), startAt(4, "b")], [1, 1, undefined, 4]);
});

test("failures come first, then the oldest, and two reports of one condition count once", () => {
  const listed = describeConditions(
    [
      { ...finding("no-audit"), sinceMs: 500 },
      { ...finding("member-missing", { node: "a" }), sinceMs: 1000 },
      { ...finding("member-missing", { node: "a" }), sinceMs: 5000 },
      { ...finding("sealed", { node: "b" }), sinceMs: 3000 },
    ],
    situationOf(aCluster()),
  );
  assert.deepEqual(
    listed.map(({ name }) => name),
    ["sealed", "member-missing", "no-audit"],
  );
});

test("a warning does not hide a failure that looks the same without its name", () => {
  const listed = describeConditions(
    (["warn", "fail"] as const).map((severity) => ({
      ...finding("snapshot-failing", { severity }),
      sinceMs: 0,
    })),
    situationOf(aCluster()),
  );
  assert.deepEqual(
    listed.map(({ severity }) => severity),
    ["fail"],
  );
});

test("a cause precedes its consequence, even if it is newer or only a warning", () => {
  const names = ["no-leader", "sealed", "member-missing", "seal-unusable", "clock-wrong"] as const;
  const listed = describeConditions(
    names.map((name, sinceMs) => ({ ...finding(name), sinceMs })),
    situationOf(aCluster()),
  );
  assert.deepEqual(
    listed.map(({ name }) => name),
    ["seal-unusable", "sealed", "member-missing", "no-leader", "clock-wrong"],
  );
});

test("without a token, a node names neither its weaknesses nor anything else", async () => {
  const own = [
    finding("stale-reads", { node: "secret-node" }),
    finding("audit-device-failing", { subject: "secret-device/" }),
    finding("seal-unusable", { node: "secret-node", subject: "secret-seal", cause: "secret cause" }),
  ].map((one) => ({ ...one, sinceMs: 0 }));
  const shown = await publicConditions({
    ofThisNode: async () => ({ name: "secret-node", conditions: own, cluster: aCluster() }),
    everywhere: () => assert.fail(),
  });
  assert.deepEqual(
    shown.map(({ name }) => name),
    ["seal-unusable"],
  );
  assert.doesNotMatch(JSON.stringify(shown), /secret/);
});

test("a certificate counts once its renewal is late, however long it lives", () => {
  const severity = (lifeDays: number, leftDays: number) =>
    ofUnrenewed("a", { startMs: (leftDays - lifeDays) * DAY_MS, endMs: leftDays * DAY_MS }, 0)[0]?.severity;
  assert.deepEqual(
    [
      severity(365, 31),
      severity(365, 29),
      severity(365, 6),
      severity(90, 29),
      severity(3, 1),
      severity(3, 0.5),
    ],
    [undefined, "warn", "fail", undefined, undefined, "fail"],
  );
});

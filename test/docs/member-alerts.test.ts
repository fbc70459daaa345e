import { test } from "node:test";
import { assertAlerts, skip } from "./alert-rules.ts";

const series = (names: string[], value: number) =>
  names.map((name) => ({ series: name, values: `${value}x30` }));

test("CofferMemberMissing names a member that Prometheus has no target for", { skip }, () => {
  const link = (from: string, to: string) =>
    `coffer_member_connected{job="coffer",instance="${from}",node_id="${to}"}`;
  const input = [
    ...series([link("a", "a"), link("b", "b")], 1),
    ...series([link("a", "b"), link("a", "c")], 0),
  ];
  assertAlerts(input, "CofferMemberMissing", [
    { labels: { job: "coffer", node_id: "c" }, summary: "No node is connected to the member c" },
  ]);
});

test("a job named vault counts only if it scrapes Coffer", { skip }, () => {
  const down = series(['up{job="vault",instance="a"}'], 0);
  const coffer = series(['coffer_raft_voters{job="vault",instance="b"}'], 3);
  assertAlerts(down, "CofferNodeDown", []);
  assertAlerts([...down, ...coffer], "CofferNodeDown", [
    { labels: { job: "vault", instance: "a" }, summary: "a is unreachable" },
  ]);
  assertAlerts(coffer, "CofferNoNodes", []);
});

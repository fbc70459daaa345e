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

test("CofferNoSpareMember needs a member that could be spare, and is missing", { skip }, () => {
  const leader = 'job="coffer",instance="a"';
  const cluster = (voters: number, isConnected: number) => [
    ...series([`vault_autopilot_failure_tolerance{${leader}}`], 0),
    ...series([`coffer_raft_voters{${leader}}`], voters),
    ...series([`coffer_member_connected{${leader},node_id="b"}`], isConnected),
  ];
  assertAlerts(cluster(1, 1), "CofferNoSpareMember", []);
  assertAlerts(cluster(3, 1), "CofferNoSpareMember", []);
  assertAlerts(cluster(3, 0), "CofferNoSpareMember", [
    {
      labels: { job: "coffer", instance: "a" },
      summary: "The cluster will lose quorum if one more voter fails",
    },
  ]);
});

for (const suffix of ["", "_total"])
  test(`alerts read Vault's counters with the suffix "${suffix}", and name the pod`, { skip }, () => {
    const labels = { instance: "10.0.0.1:8210", pod: "vault-0" };
    const node = 'instance="10.0.0.1:8210",pod="vault-0"';
    const input = [
      `vault_audit_log_request_failure${suffix}{${node}}`,
      `vault_core_response_status_code${suffix}{${node},type="5xx"}`,
    ].map((name) => ({ series: name, values: "0+5x30" }));
    assertAlerts(input, "CofferAuditFails", [
      { labels, summary: "vault-0 is rejecting requests because no audit device can write" },
    ]);
    assertAlerts(input, "CofferErrors", [
      { labels, summary: "vault-0 returns server errors for more than 5% of requests" },
    ]);
  });

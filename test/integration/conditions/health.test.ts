// `operator health` and the other readers of the list, on one cluster.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { startMembers } from "#test/conditions/of-members.ts";
import { healthOf, untilHealthy } from "#test/conditions/trial.ts";
import { SEAL } from "#test/conditions/world.ts";
import { until } from "#test/until.ts";

const world = await startMembers();
after(() => world[Symbol.asyncDispose]());
const { cluster, root } = world;
const first = cluster.node(0);

async function tokenWith(name: string, ...paths: string[]): Promise<string> {
  const policy = paths.map((path) => `path "${path}" { capabilities = ["read"] }`).join("\n");
  await writeUntilTaken(root, `/v1/sys/policies/acl/${name}`, { policy });
  return (await root.put("/v1/auth/token/create", { policies: [name] })).expect(200).json.auth.client_token;
}

test("a cluster with audit and snapshots reports nothing, and reading that writes nothing", async () => {
  await untilHealthy(cluster);
  const index = async () => (await root.get("/v1/sys/leader")).json.raft_committed_index;
  await until("an idle moment", async () => {
    const before = await index();
    for (const node of cluster.nodes)
      assert.equal(
        (await world.run("operator health -timeout=10s", node)).stdout,
        "No problems found on node1, node2, node3.\n",
      );
    return (await index()) === before;
  });
});

test("a mount is named only to callers who can see it", async () => {
  await writeUntilTaken(root, "/v1/sys/mounts/hidden", { type: "pki" });
  const issuer = {
    common_name: "a",
    key_type: "ec",
    ttl: "1h",
    not_before_duration: "24h",
    issuer_name: "ca",
  };
  (await root.put("/v1/hidden/root/generate/internal", issuer)).expect(200);
  const [owner, operator] = [
    await tokenWith("owner", "sys/conditions", "hidden/*"),
    await tokenWith("operator", "sys/conditions"),
  ];
  const [shown] = await until("the issuer", async () => {
    const { conditions } = await healthOf(first, owner);
    return conditions[0]?.name === "certificate-expiring" ? conditions : undefined;
  });
  assert.deepEqual([shown?.mount, shown?.subject, shown?.severity], ["hidden/", "ca", "fail"]);
  const { code, conditions } = await healthOf(first, operator);
  assert.deepEqual([code, conditions.map(({ name }) => name)], [1, ["certificate-expiring"]]);
  assert.doesNotMatch(JSON.stringify(conditions), /hidden|\bca\b/);
  assert.match(conditions[0]?.cause ?? "", /may not see the details/);
});

test("without the policy, the list has only what keeps the node from serving, and is incomplete", async () => {
  for (const token of [await tokenWith("other", "secret/*"), ""]) {
    const { code, nodes, conditions, incomplete } = await healthOf(first, token);
    assert.deepEqual([code, nodes, conditions], [2, [], []]);
    assert.match(incomplete, /may read sys\/conditions/);
  }
});

test("the metric counts the list", async () => {
  const leader = cluster.root(await cluster.leader());
  await until("the series", async () => {
    const { text } = await leader.get("/v1/sys/metrics?format=prometheus");
    return /^coffer_conditions\{condition="certificate-expiring",severity="fail"\} 1$/m.test(text);
  });
  (await root.delete("/v1/sys/mounts/hidden")).expect(204);
});

test("verify and upgrade-check name the nodes on their saved configuration, not the correct one", async () => {
  const [correct, others] = [cluster.node(2), cluster.nodes.slice(0, 2)];
  for (const node of cluster.nodes) {
    const ttl = node === correct ? "1h" : "1 hour";
    node.configure(`${SEAL}${world.audit(node.name)}default_lease_ttl = "${ttl}"`);
    await node.restart();
    await until("it serves", async () => (await cluster.root(node).get("/v1/sys/mounts")).expect(200));
  }
  const verified = await world.run("operator verify", correct);
  assert.deepEqual(verified.stdout.match(/node\d(?=: the node runs on its saved)/g)?.sort(), [
    "node1",
    "node2",
  ]);
  assert.doesNotMatch(verified.stdout, /configured differently/);
  await until("upgrade-check to name them", async () => {
    const { code, stdout } = await world.run("operator upgrade-check", correct);
    return code === 2 && stdout.match(/saved-configuration \(node[12],/g)?.length === 2;
  });
  for (const node of others) node.configure(`${SEAL}${world.audit(node.name)}default_lease_ttl = "1h"`);
});

test("nothing is reported soon after a rolling restart", async () => {
  for (const node of cluster.nodes.slice(0, 2)) {
    await node.restart();
    await until("it serves", async () => (await cluster.root(node).get("/v1/sys/mounts")).expect(200));
  }
  await untilHealthy(cluster);
});

test("a rate limit that is used up is reported, and does not limit the report", async () => {
  const quota = "/v1/sys/quotas/rate-limit/all";
  (await world.root.put("/v1/sys/quotas/config", { rate_limit_exempt_paths: ["sys/quotas/*"] })).expect(204);
  (await world.root.put(quota, { rate: 1, interval: "1h" })).expect(204);
  const read = () => Promise.all(Array.from({ length: 10 }, () => world.root.get("/v1/sys/mounts")));
  await read();
  const { conditions } = await until("the report", async () => {
    const health = await healthOf(first, cluster.rootToken);
    return health.conditions.length > 0 ? health : undefined;
  });
  assert.deepEqual(
    conditions.map(({ name, severity, mount, subject }) => [name, severity, mount, subject]),
    [["requests-failing", "warn", "sys/", "mounts"]],
  );
  (await world.root.delete(quota)).expect(204);
  await read();
  await untilHealthy(cluster);
});

test("a member that hangs is named, and does not hide the others", async () => {
  const [hanging = first, through = first] = await cluster.followers();
  hanging.signal("SIGSTOP");
  const { nodes, conditions } = await healthOf(through, cluster.rootToken).finally(() =>
    hanging.signal("SIGCONT"),
  );
  assert.ok(nodes.includes(through.name) && !nodes.includes(hanging.name));
  assert.ok(conditions.some(({ node }) => node === hanging.name));
});

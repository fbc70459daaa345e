// Two sites of one cluster, of which one is lost: the other takes over, and the first follows it when it is back.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { NodeNetwork } from "#apps/chaos/local/network/node-network.ts";
import { COPY_MS } from "#cluster/membership/lineage/failover.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { runCommand } from "#test/run-command.ts";
import { unlisted, writeSteadily } from "#test/sites/steady-writes.ts";
import { until } from "#test/until.ts";

const SITES: Readonly<Record<string, string>> = {
  node1: "geneva",
  node2: "geneva",
  node3: "zurich",
  node4: "zurich",
};

const network = new NodeNetwork();
const cluster = await startNodes({
  nodes: 4,
  network,
  storageOf: (name) => `site = "${SITES[name]}"`,
});
after(async () => {
  await cluster[Symbol.asyncDispose]();
  network[Symbol.dispose]();
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});
const made = await cluster.node(0).client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
cluster.rootToken = made.expect(200).json.root_token;

const of = (site: string): ClusterNode[] => cluster.nodes.filter(({ name }) => SITES[name] === site);

/** `site` leads and has all votes, and the other one follows. */
async function settled(site: string): Promise<void> {
  await until(`${site} votes and leads`, async () => {
    const servers = await cluster.servers(await cluster.leader());
    const isRight = servers.every((server) => server.voter === (server.site === site));
    return (servers.length === 4 && isRight) || undefined;
  });
  await cluster.whole(of(site).length);
}

test("after a command that was interrupted a node takes no message until it is withdrawn", async () => {
  await settled("geneva");
  const leader = cluster.root(await cluster.leader());
  await writeUntilTaken(leader, "/v1/sys/mounts/kv", { type: "kv" });
  const [, pledged] = of("zurich");
  assert.ok(pledged);
  await pledged.end("SIGTERM");
  const path = join(pledged.dataDirectory, "node.json");
  const record = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify({ ...record, format: 3, halt: { kind: "pledged", pledge: "p" } }));
  await pledged.start();
  const before = await until("it is unsealed", () => endOf(pledged));
  for (let at = 0; at < 5; at++) await writeUntilTaken(leader, "/v1/kv/meanwhile", { at });
  await until("the others have it", async () => (await endOf(of("zurich")[0])) >= before + 5 || undefined);
  assert.equal(await endOf(pledged), before);
  await until("sys/site shows it", async () => {
    const { sites } = (await leader.get("/v1/sys/site")).expect(200).data;
    assert.deepEqual([sites[1].healthy, sites[1].failover_pending], [false, [pledged.name]]);
    return true;
  });
  assert.match(
    (await cluster.root(pledged).put("/v1/kv/meanwhile", {})).expect(503).text,
    /again, or with -cancel/,
  );
  (await cluster.root(pledged).delete("/v1/sys/site/take-over")).expect(204);
  await until("it follows again", async () => (await endOf(pledged)) >= before + 5 || undefined);
});

test("a site takes over from one that was killed, and serves writes", async () => {
  const leader = cluster.root(await cluster.leader());
  await writeUntilTaken(leader, "/v1/kv/before", { at: "geneva" });
  const [asked] = of("zurich");
  assert.ok(asked);
  const client = cluster.root(asked);
  await until("zurich has it", async () => (await client.get("/v1/kv/before")).status === 200 || undefined);
  const early = await client.put("/v1/sys/site/take-over", {});
  assert.match(early.expect(400).json.errors[0], /the primary is still reachable from node\d/);
  await Promise.all(of("geneva").map((node) => node.end("SIGKILL")));
  const environment = {
    VAULT_ADDR: asked.address,
    VAULT_TOKEN: cluster.rootToken,
    VAULT_SKIP_VERIFY: "true",
  };
  const declined = await runCommand("operator site failover", { environment, input: "no\n" });
  assert.match(declined.stderr, /node3 has entry \d+ of term \d+\n {2}node4 has entry/);
  const taken = await until("zurich takes over", async () => {
    const startedMs = performance.now();
    const { copies } = (await client.put("/v1/sys/site/take-over", {})).expect(200).data;
    return { copies, ms: performance.now() - startedMs };
  });
  assert.ok(taken.copies.length === 1 || taken.ms >= COPY_MS, "the response waits for a copy");
  await until("a repeated request reports the copy", async () => {
    return (await client.put("/v1/sys/site/take-over", {})).expect(200).data.copies.length === 1;
  });
  await writeUntilTaken(client, "/v1/kv/after", { at: "zurich" });
  const before = await until("a handover has ended", async () => {
    const response = await client.get("/v1/kv/before");
    return response.status === 503 ? undefined : response;
  });
  assert.equal(before.expect(200).data.at, "geneva");
});

test("the site that was lost follows when it is back", async () => {
  await Promise.all(of("geneva").map((node) => node.start()));
  await settled("zurich");
  for (const node of of("geneva")) await reads(node, "after", "zurich");
});

test("a site that still ran stops when the link is repaired, lists what it alone has, and follows", async (t) => {
  const [asked] = of("geneva");
  const [former] = of("zurich");
  assert.ok(asked && former);
  const token = await operationToken();
  setLinks((link) => link.cut());
  const writing = writeSteadily(cluster.root(await cluster.leader()), "load");
  t.after(() => writing.end());
  const client = cluster.root(asked);
  const taken = await until("geneva takes over", async () => {
    const body = { dr_operation_token: token };
    return (await asked.client.put("/v1/sys/replication/dr/secondary/promote", body)).expect(200).data;
  });
  assert.match(taken.leader, /^node[12]$/);
  await writeUntilTaken(client, "/v1/kv/after", { at: "geneva" });
  const before = writing.taken.length;
  await until("zurich still answers", () => writing.taken.length > before || undefined);
  setLinks((link) => link.heal());
  await until("zurich has stopped", async () => {
    const { status, json } = await former.client.get("/v1/sys/health");
    return (status === 472 && json.replication_dr_mode === "secondary") || status === 429 || undefined;
  });
  await settled("geneva");
  const received = await writing.end();
  for (const node of of("zurich")) await reads(node, "after", "geneva");
  const replaced = of("zurich").map((node) => cluster.root(node));
  const found = await unlisted(received, client, replaced);
  assert.ok(found.lost > 0);
  assert.deepEqual(found.unlisted, [], "writes that were answered and are gone are listed");
});

/** The last entry of the node's log. */
async function endOf(node: ClusterNode | undefined): Promise<number> {
  assert.ok(node);
  const { nodes } = (await cluster.root(node).get("/v1/sys/site/take-over")).expect(200).data;
  return nodes.find(({ node_id: id }: { node_id: string }) => id === node.name).last_index;
}

/** The connections between the two sites. */
function setLinks(change: (link: ReturnType<NodeNetwork["link"]>) => void): void {
  for (const { name: from } of of("geneva")) {
    for (const { name: to } of of("zurich")) {
      change(network.link(from, to));
      change(network.link(to, from));
    }
  }
}

async function reads(node: ClusterNode, name: string, site: string): Promise<void> {
  await until(`${node.name} reads what ${site} wrote`, async () => {
    const response = await cluster.root(node).get(`/v1/kv/${name}`);
    return (response.status === 200 && response.data.at === site) || undefined;
  });
}

/** An emergency token: an orphan batch token, which any node can verify locally. */
async function operationToken(): Promise<string> {
  const client = cluster.root(await cluster.leader());
  const policy = `path "sys/replication/dr/secondary/promote" { capabilities = ["update", "sudo"] }
    path "sys/site/take-over" { capabilities = ["read", "sudo"] }`;
  await writeUntilTaken(client, "/v1/sys/policies/acl/take-over", { policy });
  const role = { orphan: true, renewable: false, token_type: "batch", allowed_policies: ["take-over"] };
  await writeUntilTaken(client, "/v1/auth/token/roles/take-over", role);
  const made = await client.put("/v1/auth/token/create/take-over", { policies: ["take-over"], ttl: "8h" });
  const token: string = made.expect(200).json.auth.client_token;
  // Each node decides about this path by its own state, also without a leader.
  for (const node of of("geneva"))
    await until("it has the policy", async () =>
      (await node.as(token).get("/v1/sys/site/take-over")).expect(200),
    );
  return token;
}

// Two sites of one cluster: the nodes of the first one vote, those of the other follow.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { until } from "#test/until.ts";
import { Shell } from "../apps/cli/transcript.ts";

const SITES: Readonly<Record<string, string>> = { node1: "geneva", node2: "geneva", node3: "zurich" };

const cluster = await startNodes({
  nodes: 3,
  storageOf: (name) => `site = "${SITES[name]}"`,
  config: 'stale_reads = "1m"',
});
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});
const made = await cluster.node(0).client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
cluster.rootToken = made.expect(200).json.root_token;

/** Who votes, by site, as the leader says. */
async function votes(): Promise<Record<string, readonly boolean[]>> {
  const servers = await cluster.servers(await cluster.leader());
  const sites = Object.groupBy(servers, ({ site = "" }) => site);
  return Object.fromEntries(
    Object.entries(sites).map(([site, ofSite = []]) => [site, ofSite.map(({ voter }) => voter)]),
  );
}

test("the site of the first node is the main one: its nodes vote, and those of the other follow", async () => {
  await until("three members, two of them with a vote", async () => {
    const { geneva = [], zurich = [] } = await votes();
    return (geneva.length === 2 && geneva.every(Boolean) && zurich.length === 1) || undefined;
  });
  const leader = cluster.root(await cluster.leader());
  await writeUntilTaken(leader, "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(leader, "/v1/kv/made-in", { site: "geneva" });
  await until("the other site reads it", async () => {
    const response = await cluster.root(cluster.node(2)).get("/v1/kv/made-in");
    return response.status === 200 && response.json.data.site === "geneva";
  });
  assert.deepEqual((await votes()).zurich, [false]);
  const state = await leader.get("/v1/sys/storage/raft/autopilot/state");
  assert.equal(state.expect(200).data.servers.node3.redundancy_zone, "zurich");
});

/** Writes one after the other, each with the next number, through one node. */
function writeSteadily(client: HttpClient, path: string) {
  const rejections: string[] = [];
  let count = 0;
  let isEnding = false;
  const ended = (async () => {
    while (!isEnding) {
      const response = await client.put(path, { count: count + 1 });
      if (response.isDone) count++;
      else rejections.push(`${response.status} ${response.text}`);
    }
    return { rejections, count };
  })();
  return {
    more: (writes: number) => {
      const enough = count + writes;
      return until(`${writes} more writes`, () => count >= enough || undefined);
    },
    end: () => {
      isEnding = true;
      return ended;
    },
  };
}

test("a planned move loses no write and fails no request, and goes back as well", async () => {
  await using shell = new Shell(cluster.folder, {
    PATH: `${join(import.meta.dirname, "../../../bin")}:${process.env.PATH}`,
    HOME: cluster.folder,
    VAULT_ADDR: cluster.node(0).address,
    VAULT_TOKEN: cluster.rootToken,
  });
  for (const [to, from] of [
    ["zurich", "geneva"],
    ["geneva", "zurich"],
  ] as const) {
    const writing = writeSteadily(cluster.root(cluster.node(1)), `/v1/kv/${to}`);
    await writing.more(20);
    const { stdout, stderr } = await shell.run(`coffer operator site move ${to}`);
    assert.equal(stdout.trim(), `Success! ${to} is the primary.`, stderr);
    await writing.more(20);
    const { rejections, count } = await writing.end();
    assert.deepEqual(rejections, []);
    const kept = (await cluster.root(cluster.node(0)).get(`/v1/kv/${to}`)).expect(200).data;
    assert.equal(kept.count, count);
    const now = await votes();
    assert.deepEqual([now[to]?.every(Boolean), now[from]?.some(Boolean)], [true, false]);
  }
});

test("monitoring and load balancers can tell the sites apart", async () => {
  const [main, , far] = cluster.nodes;
  assert.ok(main && far);
  const replication = async (node: ClusterNode) =>
    (await node.client.get("/v1/sys/replication/dr/status")).expect(200).data;
  const primary = await replication(main);
  assert.deepEqual([primary.mode, primary.known_secondaries], ["primary", ["zurich"]]);
  assert.equal(primary.secondaries[0].connection_status, "connected");
  const secondary = await replication(far);
  assert.deepEqual([secondary.mode, secondary.state], ["secondary", "stream-wals"]);
  await until("the far site has the last entry", async () => {
    const { last_dr_wal: last } = await replication(main);
    return (await replication(far)).last_remote_wal >= last || undefined;
  });
  const metrics = (await cluster.root(far).get("/v1/sys/metrics?format=prometheus")).expect(200).text;
  const heardAt = /^vault_replication_rpc_server_last_heartbeat (\S+)$/m.exec(metrics)?.[1];
  assert.ok(Math.abs(Number(heardAt) - Date.now() / 1000) < 60, metrics);
  const health = async (query: string) => (await far.client.get(`/v1/sys/health${query}`)).status;
  assert.deepEqual([await health(""), await health("?standbyok=true")], [472, 200]);
});

test("a disconnected site serves reads, and reports their age", async () => {
  const far = cluster.root(cluster.node(2));
  const others = cluster.nodes.slice(0, 2);
  for (const node of others) node.signal("SIGSTOP");
  try {
    await until("an outdated answer", async () => {
      const response = await far.get("/v1/kv/made-in");
      return (response.status === 200 && Number(response.headers.age) >= 5) || undefined;
    });
  } finally {
    for (const node of others) node.signal("SIGCONT");
  }
  await until("a present answer", async () => {
    const response = await far.get("/v1/kv/made-in");
    return (response.status === 200 && response.headers.age === undefined) || undefined;
  });
});

test("a site that does not exist, or whose node is down, cannot take over", async () => {
  const root = cluster.root(await cluster.leader());
  const move = (site: string) => root.put("/v1/sys/site/move", { site });
  assertRejected(await move("basel"), 400, /expected one of the cluster's sites, which are geneva, zurich/);
  await cluster.node(2).end("SIGKILL");
  await until("the leader misses it", async () => (await move("zurich")).status === 400 || undefined);
  assertRejected(await move("zurich"), 400, /node3 is not ready: start, unseal or remove it first/);
});

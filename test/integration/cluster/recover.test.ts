// A cluster that has permanently lost its quorum continues with one node, and leaves the others behind.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const [lost, best, behind] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
const both = `${behind.dataDirectory} ${best.dataDirectory}`;

const recover = (typed: string) => runCommand(`operator raft recover ${both}`, { responses: [typed] });

test("nodes that run are left alone", async () => {
  await writeUntilTaken(cluster.root(best), "/v1/sys/mounts/kv", { type: "kv" });
  const { code, stdout, stderr } = await recover(best.name);
  assert.equal(code, 1);
  assert.match(stdout, /node2 .*is in use by another process/);
  assert.match(stderr, /None of these nodes can be recovered: nothing was changed/);
});

test("the node with the longest log is picked, and nothing happens until its name is typed", async () => {
  await behind.end("SIGTERM");
  await writeUntilTaken(cluster.root(best), "/v1/kv/late", { kept: true });
  await Promise.all([lost.end("SIGKILL"), best.end("SIGKILL")]);
  const rejected = await recover("yes");
  assert.equal(rejected.code, 1);
  assert.match(rejected.stderr, /The name does not match: nothing was changed/);
  const { code, stdout, stderr } = await recover(best.name);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /Directory +Node +Last Term +Last Index/);
  assert.match(stdout, /node2 in \S+node2 becomes a single-node cluster/);
});

test("it serves everything that was written, alone", async () => {
  await best.start();
  assert.equal(await cluster.leader(), best);
  const read = await until("it serves", async () => {
    const response = await cluster.root(best).get("/v1/kv/late");
    return response.status === 200 ? response : undefined;
  });
  assert.equal(read.data.kept, true);
  await writeUntilTaken(cluster.root(best), "/v1/kv/alone", { written: true });
  const servers = await cluster.servers(best);
  assert.deepEqual(
    servers.map(({ node_id: name }) => name),
    [best.name],
  );
});

test("members that were left behind learn it, seal and stay out, together too", async () => {
  await Promise.all([lost.start(), behind.start()]);
  for (const node of [lost, behind]) {
    await until(`${node.name} says that it was removed`, async () => {
      const health = await node.client.get("/v1/sys/health");
      return (health.status === 530 && health.json.sealed) || undefined;
    });
  }
  assert.equal((await cluster.servers(best)).length, 1);
});

test("with emptied data they are members again", async () => {
  for (const node of [lost, behind]) {
    await node.end("SIGTERM");
    node.loseDisk();
    await node.start();
  }
  await cluster.whole();
  for (const node of cluster.nodes) {
    assert.equal((await cluster.root(node).get("/v1/kv/late")).expect(200).data.kept, true);
  }
});

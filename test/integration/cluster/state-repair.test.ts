// Nodes whose state is damaged fetch another from their peers.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { damagedStateDirectory, stateDirectory } from "#storage/disk/state-directory.ts";
import { tablesOf } from "#storage/level/live-tables.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { DamageState } from "#test/durability/damage/damage-state.ts";
import { until } from "#test/until.ts";

const WAIT_MS = 90_000;
const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());
const root = async () => cluster.root(await cluster.leader());
const secret = { text: "x".repeat(5000) };
(await (await root()).put("/v1/sys/mounts/app", { type: "kv" })).expect(204);
(await (await root()).put("/v1/app/victim", secret)).expect(204);
// No test reads it, so no node has an intact copy in its block cache.
(await (await root()).put("/v1/app/victim-unread", secret)).expect(204);
// Likewise, until one test reads it. From a cached copy, a compaction would heal the damage unnoticed.
(await (await root()).put("/v1/app/witness", secret)).expect(204);

const copyOf = (node: ClusterNode) => damagedStateDirectory(node.dataDirectory);

/** Errors may come first, but no wrong response. */
async function readsSecret(node: ClusterNode, name = "victim") {
  const read = async () => {
    const response = await cluster.root(node).get(`/v1/app/${name}`);
    return response.status < 500 ? response : undefined;
  };
  assert.deepEqual((await until(`a response of ${node.name}`, read, WAIT_MS)).expect(200).data, secret);
}

/** Changes the secret's value in place, as a failing disk would. */
function corrupt(node: ClusterNode, name = "victim") {
  for (const { path } of tablesOf(new NodeDisk(), stateDirectory(node.dataDirectory)).tables) {
    const bytes = readFileSync(path);
    const at = bytes.indexOf(name);
    if (at >= 0) return writeFileSync(path, bytes.fill(0, at + 1000, at + 1016), { flag: "r+" });
  }
  assert.fail("no table has the secret");
}

async function expectRepair(nodes: readonly ClusterNode[], damage: (node: ClusterNode) => unknown) {
  for (const node of nodes) rmSync(copyOf(node), { recursive: true, force: true });
  await Promise.all(nodes.map((node) => damage(node)));
  await until("the repairs", () => nodes.every((node) => existsSync(copyOf(node))), WAIT_MS);
  for (const node of nodes) await readsSecret(node);
  await cluster.whole();
}

const whileStopped = (damage: (node: ClusterNode) => unknown) => async (node: ClusterNode) => {
  await node.end("SIGTERM");
  await damage(node);
  await node.start();
};

test("a corrupt table is repaired at the start, even after a clean shutdown", async () => {
  await expectRepair([cluster.node(0)], whileStopped(corrupt));
});

test("a state that cannot be opened is repaired", async () => {
  const damage = ({ dataDirectory }: ClusterNode) =>
    writeFileSync(join(stateDirectory(dataDirectory), "CURRENT"), "garbage");
  await expectRepair([cluster.node(1)], whileStopped(damage));
});

test("a record that an earlier release lost is found after the upgrade, and repaired", async () => {
  const damage = async ({ dataDirectory }: ClusterNode) => {
    await using state = await DamageState.open(dataDirectory);
    await state.put(await state.find("victim"), undefined);
  };
  await expectRepair([cluster.node(2)], whileStopped(damage));
});

test("a leader that reads a damaged record repairs itself without a restart", async () => {
  await expectRepair([await cluster.leader()], async (node) => {
    corrupt(node, "witness");
    await readsSecret(node, "witness");
  });
});

test("two nodes find damage that nothing reads, and repair it from the third", async () => {
  await expectRepair(await cluster.followers(), (node) => corrupt(node, "victim-unread"));
});

test("a repair shows in the metrics and in an integrity check", async () => {
  const client = await root();
  const { text } = await client.get("/v1/sys/metrics?format=prometheus");
  assert.match(text, /^coffer_state_repairs_total\S* [1-9]/m);
  assert.match(text, /^coffer_state_damaged\S* 0/m);
  (await client.put("/v1/sys/verification", {})).expect(200);
  const findings = async () => (await client.get("/v1/sys/verification")).text.match(/was repaired at/g);
  await until("three findings", async () => (await findings())?.length === 3, WAIT_MS);
});

test("if all nodes are damaged, nothing is deleted, and the advised command recovers the cluster", async () => {
  const states = () => cluster.nodes.map(({ dataDirectory }) => stateDirectory(dataDirectory));
  (await (await root()).put("/v1/app/later", { text: "kept" })).expect(204);
  const survivor = await cluster.leader();
  const before = states();
  for (const node of cluster.nodes) corrupt(node, "victim-unread");
  const isStuck = (node: ClusterNode) =>
    readdirSync(stateDirectory(node.dataDirectory)).includes("DAMAGED") &&
    node.output.includes("raft recover -allow-damaged");
  await until("the advice", () => cluster.nodes.every(isStuck), WAIT_MS);
  await Promise.all(cluster.nodes.map((node) => node.end("SIGTERM")));
  assert.deepEqual(states(), before);
  const command = ["operator", "raft", "recover", "-allow-damaged", survivor.dataDirectory];
  const { status, stdout, stderr } = spawnSync("bin/coffer", command, {
    input: `${survivor.name}\n`,
    encoding: "utf8",
  });
  assert.equal(status, 0, stdout + stderr);
  await survivor.start();
  const client = await root();
  assert.equal((await client.get("/v1/app/later")).expect(200).data.text, "kept");
  // The log restores the record, unless an earlier repair has replaced that part of it.
  const isDropped = /Dropped an unreadable record: \S+victim-unread/.test(stdout);
  (await client.get("/v1/app/victim-unread")).expect(isDropped ? 404 : 200);
  (await client.get("/v1/sys/storage/raft/snapshot")).expect(200);
});

test("a damaged sole voter serves until its non-voter returns, and then repairs itself", async () => {
  await using pair = await startCluster({
    nodes: 2,
    voters: 1,
    storageOf: (name) => (name === "node2" ? "retry_join_as_non_voter = true" : ""),
  });
  const [voter, other] = [pair.node(0), pair.node(1)];
  const client = pair.root(voter);
  (await client.put("/v1/sys/mounts/app", { type: "kv" })).expect(204);
  // It ends a block of the table, so that the damaged block holds no record that the later write needs.
  (await client.put("/v1/app/padding", secret)).expect(204);
  (await client.put("/v1/app/victim", secret)).expect(204);
  await other.end("SIGTERM");
  // A shutdown writes the secret to a table.
  await whileStopped(() => {})(voter);
  await pair.leader();
  corrupt(voter);
  await until("the report", () => voter.output.includes("no other member can repair it"));
  (await client.put("/v1/app/later", { text: "kept" })).expect(204);
  await other.start();
  await until("the secret", async () => (await client.get("/v1/app/victim")).status === 200, WAIT_MS);
  assert.equal((await client.get("/v1/app/later")).expect(200).data.text, "kept");
});

// Members that lose each other because all their addresses have changed, and two that run on copies of one data directory.
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { retryJoin, startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

test("members whose addresses have all changed find each other by retry_join, or when they are told", async () => {
  await writeUntilTaken(cluster.root(await cluster.leader()), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(await cluster.leader()), "/v1/kv/a", { n: 1 });
  await cluster.move((name, [first = 0]) => (name === "node3" ? retryJoin(first) : ""));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  const [first, second, third] = cluster.nodes;
  assert.ok(first && second && third);
  await third.printed(/no connection to a member: .*address=127\.0\.0\.1:\d+/);
  const leader = await cluster.leader();
  assert.ok(leader === first || leader === third, "the second one knows of nobody");

  const joined = await second.client.put("/v1/sys/storage/raft/join", { leader_api_addr: first.address });
  assert.deepEqual(joined.expect(200).json, { joined: true });
  assert.equal((await cluster.root(second).get("/v1/kv/a")).expect(200).data.n, 1);
  await until("the records name the new addresses", async () => {
    const ports = cluster.nodes.map(({ address }) => Number(new URL(address).port) + 1);
    const servers = await cluster.servers(await cluster.leader());
    return servers.every(({ address }) => ports.includes(Number(address.split(":")[1]))) || undefined;
  });
});

test("a node on a copy of a member's data directory exits and says why; the member continues", async () => {
  const [member] = await cluster.followers();
  assert.ok(member);
  const copy = await cluster.add({ storage: "" });
  await member.whileCopied(async (directory) => {
    cpSync(directory, copy.dataDirectory, { recursive: true });
    // The lock of the state is the other process's.
    rmSync(join(copy.dataDirectory, "vault.pid"), { force: true });
  });
  await copy.start().catch(() => {});
  await until("it has ended", () => !copy.isRunning || undefined);
  const place = member.address.replace(
    /^http:\/\/(.*):\d+$/,
    `$1:${Number(new URL(member.address).port) + 1}`,
  );
  assert.match(
    copy.output,
    new RegExp(`another process is the member "${member.name}" and runs at ${place}, `),
  );
  // It ends as soon as one member has rejected it, which need not be the leader.
  const rejection = new RegExp(`two processes are the member "${member.name}"`);
  await until(
    "a member's log says so",
    () => cluster.nodes.some(({ output }) => rejection.test(output)) || undefined,
  );
  await writeUntilTaken(cluster.root(member), "/v1/kv/b", { n: 2 });
  assert.ok(member.isRunning);
  const lines = cluster.nodes.flatMap(
    ({ output }) => output.match(/no connection to a member.*took its place/g) ?? [],
  );
  assert.deepEqual(lines, []);
});

/** Ends the member. @returns a node with the same name and data, which only has another address */
async function cloneOf(member: ClusterNode): Promise<ClusterNode> {
  const folder = mkdtempSync(join(cluster.folder, "copy-"));
  const copy = await cluster.add({ storage: "", name: member.name, folder });
  await member.end("SIGTERM");
  cpSync(member.dataDirectory, copy.dataDirectory, { recursive: true });
  return copy;
}

test("a member and a copy of it start together, the copy at a new address: the member stays", async () => {
  const [member] = await cluster.followers();
  assert.ok(member);
  const copy = await cloneOf(member);
  await Promise.all([copy.start().catch(() => {}), member.start()]);
  await until("the copy has ended", () => !copy.isRunning || undefined);
  await writeUntilTaken(cluster.root(member), "/v1/kv/c", { n: 3 });
  assert.ok(member.isRunning);
});

test("a copy has taken a member's place: the member says what to do, and that brings it back", async () => {
  const [member] = await cluster.followers();
  assert.ok(member);
  const copy = await cloneOf(member);
  await copy.start();
  const leader = cluster.root(await cluster.leader());
  await until(
    "the copy is taken for the member",
    () => /connected to a member/.test(copy.output) || undefined,
  );
  for (let n = 0; n < 20; n++) await writeUntilTaken(leader, `/v1/kv/meanwhile-${n}`, { n });
  const health = () => cluster.root(copy).get("/v1/kv/meanwhile-19");
  await until("it has them", async () => (await health()).status === 200 || undefined);
  await copy.end("SIGTERM");

  const from = member.output.length;
  await member.start().catch(() => {});
  await until("the member has ended", () => !member.isRunning || undefined);
  assert.match(
    member.output.slice(from),
    /has acknowledged entries up to \d+: .*start the node with an empty one/,
  );
  member.loseDisk();
  await member.start();
  const { address } = await cluster.leader();
  (await member.client.put("/v1/sys/storage/raft/join", { leader_api_addr: address })).expect(200);
  await until("the member reads what it missed", async () => {
    const response = await cluster.root(member).get("/v1/kv/meanwhile-19");
    return response.status === 200 ? response.data.n === 19 : undefined;
  });
  const servers = await cluster.servers(await cluster.leader());
  assert.equal(servers.filter(({ node_id }) => node_id === member.name).length, 1, "its former self is gone");
});

test("an outdated data directory is detected on one node under any leader, and on all nodes it rolls the cluster back", async () => {
  // The others were removed.
  const members = cluster.nodes.slice(0, 3);
  const copies = mkdtempSync(join(tmpdir(), "coffer-copies-"));
  const copyOf = ({ name }: ClusterNode) => join(copies, name);
  /** All are restarted, some of them with the data of the copy. */
  const restart = async (putBack: readonly ClusterNode[]) => {
    await Promise.all(members.map((node) => node.end("SIGTERM")));
    for (const node of putBack) {
      rmSync(node.dataDirectory, { recursive: true });
      cpSync(copyOf(node), node.dataDirectory, { recursive: true });
    }
    await Promise.all(members.map((node) => node.start().catch(() => {})));
  };
  const write = async (n: number) =>
    writeUntilTaken(cluster.root(await cluster.leader()), "/v1/kv/copied", { n });
  const areAllAt = async (n: number) => {
    for (const node of members)
      await until(`${node.name} has what was written`, async () => {
        const response = await cluster.root(node).get("/v1/kv/copied");
        return response.status === 200 ? response.data.n === n : undefined;
      });
  };
  await write(1);
  await Promise.all(members.map((node) => node.end("SIGTERM")));
  for (const node of members) cpSync(node.dataDirectory, copyOf(node), { recursive: true });
  await Promise.all(members.map((node) => node.start()));
  const leader = await cluster.leader();
  await write(2);
  (await cluster.root(leader).put("/v1/sys/step-down")).expect(204);
  await until("another node leads", async () => (await cluster.leader()) !== leader || undefined);

  const from = leader.output.length;
  await restart([leader]);
  await until("the node has ended", () => !leader.isRunning || undefined);
  assert.match(
    leader.output.slice(from),
    /has acknowledged entries up to \d+.*: .*start the node with an empty one/,
  );
  const states = await cluster.root(await cluster.leader()).get("/v1/sys/storage/raft/autopilot/state");
  assert.equal(states.json.data.servers[leader.name].connected, false);
  leader.loseDisk();
  await leader.start();
  const { address } = await cluster.leader();
  (await leader.client.put("/v1/sys/storage/raft/join", { leader_api_addr: address })).expect(200);
  await areAllAt(2);

  await restart(members);
  await areAllAt(1);
  await write(3);
  rmSync(copies, { recursive: true });
});

// Events of a cluster: every node serves them, and a cursor of one is understood by all.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { runCommand } from "#test/run-command.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { until as waitFor } from "#test/until.ts";

const VAULT = join(import.meta.dirname, "../../../bin/vault");

/** Last names of the paths in printed events, one line each. */
function namesIn(output: string): string[] {
  const lines = output.split("\n").filter((line) => line.startsWith("{"));
  return lines.map((line) => JSON.parse(line).data.event.metadata.path.split("/").at(-1));
}

test("subscribers miss nothing when the leader is killed: through a standby, and with the CLI at the leader", async () => {
  await using cluster = await startCluster({ nodes: 3 });
  const leader = await cluster.leader();
  const [first, second] = await cluster.followers();
  assert.ok(first && second);
  (await cluster.root(leader).put("/v1/sys/mounts/secret", { type: "kv", options: { version: "2" } })).expect(
    204,
  );
  const heard: string[] = [];
  let cursor = "";
  const listen = async (node: ClusterNode, wait: number): Promise<void> => {
    const path = `/v1/sys/events/subscribe/kv-v2/data-write?wait=${wait}&cursor=${cursor}`;
    const { data } = (await cluster.root(node).get(path)).expect(200).json;
    cursor = data.cursor;
    for (const event of data.events) heard.push(event.data.event.metadata.path.split("/").at(-1));
  };
  const write = async (node: ClusterNode, name: string): Promise<void> => {
    (await cluster.root(node).put(`/v1/secret/data/${name}`, { data: { name } })).expect(200);
  };
  const until = async (node: ClusterNode, name: string): Promise<void> => {
    while (!heard.includes(name)) await listen(node, 10);
  };

  const command = new PrintingProcess(VAULT, ["events", "subscribe", "-format=json", "kv*"], {
    env: { VAULT_ADDR: leader.address, VAULT_TOKEN: cluster.rootToken },
  });
  await waitFor("the command listens", async () => {
    await write(leader, "begun");
    return namesIn(command.output).length > 0 || undefined;
  });

  await listen(first, 0);
  await write(leader, "a");
  await until(first, "a");
  await leader.end("SIGKILL");
  for (const name of ["b", "c"]) await write(second, name);
  await until(second, "c");
  await write(first, "d");
  await until(first, "d");
  assert.deepEqual(heard, ["a", "b", "c", "d"]);
  await waitFor("the command has heard all", async () => namesIn(command.output).includes("d") || undefined);
  const printed = namesIn(command.output).filter((name) => name !== "begun");
  assert.deepEqual(printed, ["a", "b", "c", "d"]);
  assert.match(command.output, /^WARNING! continuing on http:/m);
  assert.equal(await command.end("SIGINT"), 0);
});

test("a cursor from before a restore gets 410 from a node that crashed after the restore", async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const node = cluster.node(0);
  const poll = (query: string) => cluster.root(node).get(`/v1/sys/events/subscribe/*?wait=0${query}`);
  const environment = { VAULT_ADDR: node.address, VAULT_TOKEN: cluster.rootToken };
  const snapshot = (action: string) =>
    runCommand(`operator raft snapshot ${action} ${cluster.folder}/own.snap`, { environment });
  assert.equal((await snapshot("save")).code, 0);
  const { cursor } = (await poll("")).expect(200).json.data;
  assert.equal((await snapshot("restore")).code, 0);
  await node.end("SIGKILL");
  await node.start();
  await cluster.leader();
  assert.equal((await poll(`&cursor=${cursor}`)).status, 410);
});

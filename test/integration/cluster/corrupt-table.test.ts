// The stock binding aborts the process when it reads a zeroed block, so checks and snapshots must find it first.
import assert from "node:assert/strict";
import { closeSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { withoutPatchedBinding } from "#test/level/patched-binding.ts";
import { until } from "#test/until.ts";

const SNAPSHOT = "/v1/sys/storage/raft/snapshot";
const cluster = await startCluster({ nodes: 1 });
after(() => cluster[Symbol.asyncDispose]());
const node = cluster.node(0);
const client = node.client.with({ token: cluster.rootToken });

(await client.put("/v1/sys/mounts/app", { type: "kv" })).expect(204);
for (let at = 0; at < 30; at++) (await client.put(`/v1/app/${at}`, { v: "x".repeat(20_000) })).expect(204);
// A restore writes all records to a table.
const { bytes: body } = (await client.get(SNAPSHOT)).expect(200);
(await client.send({ method: "POST", path: SNAPSHOT, body })).expect(204);

const directory = stateDirectory(node.dataDirectory);
for (const name of readdirSync(directory).filter((one) => one.endsWith(".ldb"))) {
  const { length } = readFileSync(join(directory, name));
  if (length < 500_000) continue;
  const file = openSync(join(directory, name), "r+");
  writeSync(file, new Uint8Array(65_536), 0, 65_536, length >> 1);
  closeSync(file);
}

test("an integrity check reports a corrupt table", async () => {
  (await client.put("/v1/sys/verification", {})).expect(200);
  await until("the finding", async () => {
    const { data } = await client.get("/v1/sys/verification");
    return JSON.stringify(data).includes("a table of its data is corrupt");
  });
});

test("a read of a corrupt block fails with the reason", { skip: withoutPatchedBinding }, async () => {
  const reads = await Promise.all(Array.from({ length: 30 }, (_, at) => client.get(`/v1/app/${at}`)));
  const failures = reads.filter(({ isDone }) => !isDone).map(({ status, errors }) => `${status} ${errors}`);
  assert.deepEqual([...new Set(failures)], ["500 this node's data is damaged"]);
});

test("a snapshot of a corrupt table fails with the reason", async () => {
  assert.match((await client.get(SNAPSHOT)).expect(500).json.errors[0], /this node's data is damaged/);
});

test("a node with a corrupt table rejects a restore", async () => {
  const response = await client.send({ method: "POST", path: SNAPSHOT, body });
  assert.match(response.expect(400).json.errors[0], /this node's data is damaged/);
});

test("an integrity check names a file that prevents a restart", async () => {
  rmSync(join(directory, "CURRENT"));
  (await client.put("/v1/sys/verification", {})).expect(200);
  await until("the finding", async () => {
    const { data } = await client.get("/v1/sys/verification");
    return JSON.stringify(data).includes("CURRENT is missing or corrupt, so the node may not restart");
  });
});

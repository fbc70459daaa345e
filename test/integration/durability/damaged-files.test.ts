// Each error about a damaged file names the file, and its remedy works.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 1 });
after(() => cluster[Symbol.asyncDispose]());
const node = cluster.node(0);
const client = cluster.root(node);
const pathOf = (name: string): string => join(node.dataDirectory, name);
(await client.put("/v1/sys/mounts/app", { type: "kv" })).expect(204);
(await client.put("/v1/app/victim", { text: "kept" })).expect(204);

async function startAndRead(): Promise<void> {
  await node.start();
  await cluster.leader();
  assert.equal((await client.get("/v1/app/victim")).expect(200).data.text, "kept");
}

async function assertRefusal(message: RegExp): Promise<void> {
  await assert.rejects(node.start());
  assert.match(node.output, message);
}

test("an integrity check names damage in the log, which the node discards so that it can restart", async () => {
  const path = pathOf(`log/${readdirSync(pathOf("log")).find((name) => name.endsWith(".log"))}`);
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.with(bytes.indexOf("victim"), 0), { flag: "r+" });
  (await client.put("/v1/sys/verification", {})).expect(200);
  const finding = `it has discarded a damaged part of its Raft log: ${path} at offset`;
  await until("the finding", async () => (await client.get("/v1/sys/verification")).text.includes(finding));
  await node.end("SIGKILL");
  await startAndRead();
});

test("a lost or empty node.json is named, and no other identity is created", async () => {
  await node.end("SIGTERM");
  renameSync(pathOf("node.json"), pathOf("saved"));
  await assertRefusal(/node\.json is missing, but .*: first copy/);
  writeFileSync(pathOf("node.json"), "", { flag: "wx" });
  await assertRefusal(/node\.json is damaged .*: first copy/);
  renameSync(pathOf("saved"), pathOf("node.json"));
});

test("a damaged node.pem is named, and a sole node works after deleting it", async () => {
  writeFileSync(pathOf("node.pem"), "");
  await assertRefusal(/node\.pem is damaged\. .* delete the file/);
  rmSync(pathOf("node.pem"));
  await startAndRead();
});

test("an empty state.json is named, and renaming the state's directory helps", async () => {
  // A restore moves the state to a directory that state.json names.
  const path = "/v1/sys/storage/raft/snapshot";
  (await client.send({ method: "POST", path, body: (await client.get(path)).bytes })).expect(204);
  await node.end("SIGTERM");
  const directory = stateDirectory(node.dataDirectory);
  writeFileSync(pathOf("state.json"), "");
  await assertRefusal(/state\.json is damaged .* delete this file, and rename/);
  rmSync(pathOf("state.json"));
  renameSync(directory, pathOf("state"));
  await startAndRead();
});

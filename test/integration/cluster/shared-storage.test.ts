// Three real nodes without disks of their own, over PostgreSQL: what survives the loss of the database, or of all nodes.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const skip = postgresqlMissing();
if (skip) test("a cluster over PostgreSQL", { skip }, () => {});
else await tests();

async function tests(): Promise<void> {
  const database = await Postgresql.start();
  after(() => database[Symbol.asyncDispose]());
  const url = `postgres://postgres:root-pw@127.0.0.1:${database.port}/postgres`;
  const sharedStorage = `storage "postgresql" { connection_url = "${url}" }`;
  const cluster = await startCluster({ nodes: 3, sharedStorage });
  after(() => cluster[Symbol.asyncDispose]());
  process.on("exit", (code) => {
    if (code !== 0) process.stderr.write(cluster.output);
  });
  const valueAt = async (node: ClusterNode) =>
    (await cluster.root(node).get("/v1/kv/a")).json.data?.at as number | undefined;
  const write = (node: ClusterNode, at: number) => writeUntilTaken(cluster.root(node), "/v1/kv/a", { at });

  test("a write through one node is readable through all, and the database sees only ciphertext", async () => {
    await writeUntilTaken(cluster.root(cluster.node(0)), "/v1/sys/mounts/kv", { type: "kv" });
    await writeUntilTaken(cluster.root(cluster.node(1)), "/v1/kv/canary", { word: "canary-word" });
    for (const [at, node] of cluster.nodes.entries()) await write(node, at);
    // On a busy machine, the leader may just have changed.
    for (const node of cluster.nodes) assert.equal(await until("a value", () => valueAt(node)), 2);
    const rows = await database.query(
      "SELECT count(*) AS n FROM vault_kv_store WHERE position('canary-word'::bytea IN value) > 0",
    );
    assert.equal(Number(rows[0]?.n), 0);
  });

  test("the log, a metric and diagnose report that the database runs without fsync", async () => {
    const node = cluster.node(0);
    assert.match(cluster.output, /storage postgresql can lose acknowledged writes.*fsync is off/);
    const metrics = await cluster.root(node).get("/v1/sys/metrics?format=prometheus");
    assert.match(metrics.text, /^coffer_storage_durability_risks 1$/m);
    const { stdout } = await runCommand(`operator diagnose -skip=listener -config=${node.configPath}`);
    assert.match(
      stdout,
      /warning \] Check Storage postgresql: it can lose acknowledged writes: fsync is off/,
    );
  });

  test("a database outage causes no wrong response, and service resumes afterward", async () => {
    await database.kill();
    const response = await cluster.root(cluster.node(0)).put("/v1/kv/a", { at: 12 });
    assert.ok(response.status >= 400, `${response.status}`);
    await database.startAgain();
    await write(cluster.node(0), 13);
    for (const node of cluster.nodes) assert.equal(await until("a value", () => valueAt(node)), 13);
  });

  test("nodes that all begin with nothing find everything in the database", async () => {
    await Promise.all(cluster.nodes.map((node) => node.end("SIGTERM")));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await cluster.whole();
    // A node that has just become a member redirects until it has a connection to its leader.
    assert.equal(await until("a value", () => valueAt(cluster.node(2))), 13);
  });

  test("entries from before a restart count toward the next removal of the log", async () => {
    const text = "x".repeat(2 ** 19);
    const append = async (mebibytes: number) => {
      const client = cluster.root(await cluster.leader());
      for (let half = 0; half < 2 * mebibytes; half++) await writeUntilTaken(client, "/v1/kv/b", { text });
    };
    await append(17);
    await until("a stored state", () => cluster.output.includes("wrote the state to the shared store"));
    await append(9);
    await Promise.all(cluster.nodes.map((node) => node.end("SIGTERM")));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await cluster.whole();
    await append(9);
    await until("the first 16 of 35 MiB are removed", async () => {
      const [row] = await database.query("SELECT sum(length(value)) AS bytes FROM vault_kv_store");
      return Number(row?.bytes) < 25 * 2 ** 20;
    });
  });
}

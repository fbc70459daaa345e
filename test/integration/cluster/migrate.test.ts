// The data of a node with a disk move into a database and back, and every secret and token goes along.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import type { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

test("data move from disks into PostgreSQL and back", { skip: postgresqlMissing() }, async () => {
  await using database = await Postgresql.start();
  await using cluster = await startCluster({ nodes: 1 });
  const { folder, rootToken } = cluster;
  const url = `postgres://postgres:root-pw@127.0.0.1:${database.port}/postgres`;
  const shared = `"postgresql" { connection_url = "${url}" }`;
  const migrateBy = (config: string) => {
    const file = join(folder, "migrate.hcl");
    writeFileSync(file, config);
    return runCommand(`operator migrate -config=${file}`);
  };
  const migrate = (source: string, destination: string) =>
    migrateBy(`storage_source ${source}\nstorage_destination ${destination}\n`);
  /** A node over other storage, with the same seal. */
  const nodeOver = async (name: string, sharedStorage?: string): Promise<ClusterNode> => {
    const config = `seal "static" {\n  current_key_id = "test"\n  current_key = "file://${join(folder, "seal.key")}"\n}`;
    const node = new ClusterNode({
      name,
      folder,
      port: await freePort(),
      config,
      storage: "",
      sharedStorage,
    });
    after(() => node.end("SIGKILL"));
    await node.start();
    return node;
  };
  const valueAt = (node: ClusterNode) =>
    until("the value", async () => {
      const response = await node.as(rootToken).get("/v1/kv/a");
      return response.status === 200 ? (response.json.data.at as number) : undefined;
    });

  const first = cluster.node(0);
  const disk = `"raft" { path = "${first.dataDirectory}" }`;
  await writeUntilTaken(cluster.root(first), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(first), "/v1/kv/a", { at: 1 });
  assert.match((await migrate(disk, shared)).stderr, /storage_source: .*in use by another process/);
  // Its last entries are only in its log.
  await first.end("SIGKILL");
  const [, shown = ""] =
    /```hcl\n(# migrate\.hcl\n.*?)```/s.exec(readFileSync("docs/operate/storage-backends.md", "utf8")) ?? [];
  const moved = await migrateBy(
    shown.replace("/vault/data", first.dataDirectory).replace(/postgres:[^"]+/, url),
  );
  assert.equal(moved.code, 0, moved.stderr);
  assert.match((await migrate(disk, shared)).stderr, /storage_destination: it already contains a cluster/);

  const second = await nodeOver("second", `storage ${shared}`);
  assert.equal(await valueAt(second), 1);
  await writeUntilTaken(second.as(rootToken), "/v1/kv/a", { at: 2 });
  const back = join(folder, "third");
  assert.match(
    (await migrate(shared, `"raft" { path = "${back}" }`)).stderr,
    /its nodes are running: stop them first/,
  );
  await second.end("SIGTERM");
  const returned = await migrate(shared, `"raft" { path = "${back}" }`);
  assert.equal(returned.code, 0, returned.stderr);
  assert.ok(readdirSync(back).includes("node.json"));

  const third = await nodeOver("third");
  assert.equal(await valueAt(third), 2);
  const servers = await until("its own record", async () => {
    const found = await cluster.servers(third);
    return found.length > 0 ? found : undefined;
  });
  assert.deepEqual(
    servers.map(({ node_id }) => node_id),
    ["third"],
  );
});

for (const type of ["database", "transit"])
  test(`a migrated cluster with an unused ${type} mount is ${type === "database" ? "" : "not "}on hold`, async (t) => {
    await using cluster = await startCluster({ nodes: 1 });
    const { folder, rootToken } = cluster;
    await writeUntilTaken(cluster.root(cluster.node(0)), "/v1/sys/mounts/unused", { type });
    await cluster.node(0).end("SIGTERM");
    const file = join(folder, "migrate.hcl");
    writeFileSync(
      file,
      `storage_source "raft" { path = "${cluster.node(0).dataDirectory}" }
     storage_destination "raft" { path = "${join(folder, "copy")}" }`,
    );
    assert.equal((await runCommand(`operator migrate -config=${file}`)).code, 0);
    const config = `seal "static" {\n  current_key_id = "test"\n  current_key = "file://${join(folder, "seal.key")}"\n}`;
    const node = new ClusterNode({ name: "copy", folder, port: await freePort(), config, storage: "" });
    t.after(() => node.end("SIGKILL"));
    await node.start();
    const isHeld = () =>
      until("the hold", async () => {
        const response = await node.as(rootToken).get("/v1/sys/leases/release");
        return response.status === 200 ? { held: response.json.data.held } : undefined;
      });
    if (type === "transit") return void (await until("no hold", async () => !(await isHeld()).held));
    assert.deepEqual(await isHeld(), { held: true });

    const environment = { VAULT_ADDR: node.address, VAULT_TOKEN: rootToken };
    for (const action of ["save", "restore"]) {
      const { code, stderr } = await runCommand(`operator raft snapshot ${action} ${folder}/own.snap`, {
        environment,
      });
      assert.equal(code, 0, stderr);
      assert.equal(/WARNING! .* on hold/.test(stderr), action === "restore");
    }
    assert.deepEqual(await isHeld(), { held: true }, "after a restore");

    await writeUntilTaken(node.as(rootToken), "/v1/sys/leases/release", {});
    assert.deepEqual(await isHeld(), { held: false });

    await t.test("a later import is not on hold, which would skip connections", async () => {
      const vault = await OldVault.open();
      const connection_details = {
        connection_url: "postgresql://127.0.0.1:1/app",
        username: "u",
        password: "p",
      };
      const connection = { plugin_name: "postgresql-database-plugin", connection_details };
      vault.mount("core/mounts", "database", { "config/app": connection }, "sql");
      const root = node.as(rootToken);
      await bringEntries({ root } as UnsealedServer, vault.entries, { only: ["sql/"] });
      assert.equal((await root.get("/v1/sql/config/app")).status, 200);
    });
  });

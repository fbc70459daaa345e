// An initialization of external storage that fails leaves a log there, but no records.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";

const ONE_SHARE = { recovery_shares: 1, recovery_threshold: 1 };

test("a failed initialization can be repeated after a restart", { skip: postgresqlMissing() }, async () => {
  await using database = await Postgresql.start();
  const url = `postgres://postgres:root-pw@127.0.0.1:${database.port}/postgres`;
  const sharedStorage = `storage "postgresql" { connection_url = "${url}" }`;
  await using cluster = await startNodes({ nodes: 2, sharedStorage });
  const node = cluster.node(0);
  (await node.client.put("/v1/sys/init", { ...ONE_SHARE, recovery_pgp_keys: ["bm8ga2V5"] })).expect(400);
  await node.restart("SIGTERM");

  cluster.rootToken = (await node.client.put("/v1/sys/init", ONE_SHARE)).expect(200).json.root_token;
  await cluster.whole();
  assert.equal((await cluster.servers(node)).length, 2);
});

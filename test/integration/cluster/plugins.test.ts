import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { until } from "#test/until.ts";

const directory = new PluginDirectory();
let cluster: TestCluster;

before(async () => {
  cluster = await startCluster({ nodes: 3, config: directory.config });
  const root = cluster.root(await cluster.leader());
  (await root.put("/v1/sys/plugins/catalog/secret/ledger", directory.registration())).expect(204);
  (await root.put("/v1/sys/mounts/books", { type: "ledger" })).expect(204);
});
after(async () => {
  await cluster?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

test("after a killed leader the next one's plugin goes on, and removes an account that nobody got", async () => {
  const killed = await cluster.leader();
  const root = cluster.root(killed);
  (await root.put("/v1/books/notes/a", { text: "kept" })).expect(204);
  const leased = (await root.get("/v1/books/creds/reader")).expect(200).json;
  // The plugin makes the account, and its response never comes.
  const lost = root.get("/v1/books/creds/slow").catch(() => undefined);
  await until("the second account", () => directory.accounts.length === 2 || undefined);
  await killed.end("SIGKILL");
  await lost;
  const next = cluster.root(await cluster.leader());
  assert.deepEqual((await next.get("/v1/books/notes/a")).expect(200).json.data, { text: "kept" });
  await until("the plugin has cleaned up", () => directory.accounts.length === 1 || undefined);
  assert.deepEqual(directory.accounts, [leased.data.account]);
  (await next.put("/v1/sys/leases/revoke", { lease_id: leased.lease_id, sync: true })).expect(204);
  assert.deepEqual(directory.accounts, []);
});

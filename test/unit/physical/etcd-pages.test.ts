import assert from "node:assert/strict";
import { test } from "node:test";
import { EtcdStore } from "#physical/etcd/etcd-store.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

test("a page is requested without a sort order, for which etcd would load the whole range", async () => {
  let sent = "";
  await using etcd = await FakeVault.start(({ body }) => {
    sent = body;
    return { json: { header: {} } };
  });
  const options = { tls: {}, maxConnections: 1, addresses: [etcd.address], path: "vault" };
  const store = await EtcdStore.open({ ...options, username: undefined, password: undefined });
  await store.list({ after: "log/", before: "log0" }, 10);
  await store.close();
  assert.deepEqual(Object.keys(JSON.parse(sent)), ["key", "range_end", "limit"]);
});

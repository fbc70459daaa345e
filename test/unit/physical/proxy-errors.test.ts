// A proxy's error must not count as a stored record or a missing key.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { ConsulStore } from "#physical/consul/consul-store.ts";
import { EtcdStore } from "#physical/etcd/etcd-store.ts";
import { HttpAccess } from "#physical/http-access.ts";

const OPTIONS = { tls: {}, maxConnections: 1, addresses: ["http://127.0.0.1:1"], path: "vault" };
const STORES = {
  etcd: () => EtcdStore.open({ ...OPTIONS, username: undefined, password: undefined }),
  Consul: () => ConsulStore.open({ ...OPTIONS, token: undefined }),
};

async function behindProxy(t: TestContext, type: keyof typeof STORES, status: number, body: string) {
  let response = { status: 200, headers: {}, body: utf8(type === "etcd" ? '{"header":{}}' : "[]") };
  t.mock.method(HttpAccess.prototype, "send", async () => response);
  const store = await STORES[type]();
  t.after(() => store.close());
  response = { status, headers: {}, body: utf8(body) };
  return store;
}

for (const [type, status, body] of [
  ["etcd", 502, '{"message":"bad gateway"}'],
  ["etcd", 200, '{"message":"maintenance"}'],
  ["Consul", 404, "404 page not found"],
  ["Consul", 200, "maintenance"],
] as const) {
  test(`${type}: a write fails if a proxy responds with ${status}`, async (t) => {
    const store = await behindProxy(t, type, status, body);
    await assert.rejects(store.put("state/01", utf8("a")));
  });

  test(`${type}: a read fails if a proxy responds with ${status}`, async (t) => {
    const store = await behindProxy(t, type, status, body);
    await assert.rejects(store.get("cluster/lease"));
  });
}

test("etcd: a rejected common name is not reported as a proxy's error", async (t) => {
  const store = await behindProxy(t, "etcd", 400, "CommonName of client sending a request against gateway");
  await assert.rejects(store.get("cluster/lease"), /use a certificate without a common name/);
});

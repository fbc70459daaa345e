// A client behind a proxy that replays leases and tokens with their original duration.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { VaultClient } from "#lib/client/vault-client.ts";
import { type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

const TERMS = { lease_duration: 90, renewable: true };
const LEASE = { lease_id: "db/creds/app/1", ...TERMS };
const TOKEN = { auth: { client_token: "cached", accessor: "its", ...TERMS } };
const BYPASS = "x-coffer-bypass-cache";
const remaining = (ttl: number, accessor = "its"): FakeResponse => ({ json: { data: { ttl, accessor } } });
const failure = (status: number): FakeResponse => ({ status, json: { errors: ["failed"] } });

async function proxy(t: TestContext, cached: object, lookup: FakeResponse) {
  const vault = await FakeVault.start(({ url, headers }) => {
    if (url.includes("/lookup")) return lookup;
    if (headers[BYPASS]) return { json: { request_id: "server", ...cached } };
    return { headers: { "X-Cache": "HIT", Age: "0" }, json: { request_id: "cache", ...cached } };
  });
  const client = new VaultClient({ address: vault.address, retries: 0, checksCachedGrants: true });
  t.after(() => client.close());
  t.after(() => vault[Symbol.asyncDispose]());
  const write = async (path: string): Promise<string> => {
    const response = await client.write(path);
    return `${response?.requestId}, ${(response?.ageMs ?? 0) / 1000} s old`;
  };
  return { write, client, requests: vault.requests };
}

for (const [name, path, cached, lookup, expected] of [
  ["a lease with time left", "db/creds/app", LEASE, remaining(50), "cache, 40 s old"],
  ["a lease that is due", "db/creds/app", LEASE, remaining(30), "server, 0 s old"],
  ["a revoked lease", "db/creds/app", LEASE, failure(400), "server, 0 s old"],
  ["a lease during an outage", "db/creds/app", LEASE, failure(503), "cache, 59 s old"],
  ["a renewal with time left", "sys/leases/renew", LEASE, remaining(80), "cache, 10 s old"],
  ["a renewal that is due", "sys/leases/renew", LEASE, remaining(5), "server, 0 s old"],
  ["a token with time left", "auth/app/login", TOKEN, remaining(50), "cache, 40 s old"],
  ["a revoked token", "auth/app/login", TOKEN, failure(403), "server, 0 s old"],
  ["a token that the proxy replaces", "auth/token/create", TOKEN, remaining(90, ""), "server, 0 s old"],
  ["a static secret", "kv/app", { lease_duration: 90, data: {} }, failure(400), "cache, 0 s old"],
] as const) {
  test(`${name}: ${expected}`, async (t) => {
    assert.equal(await (await proxy(t, cached, lookup)).write(path), expected);
  });
}

test("a cached renewal is no success during an outage", async (t) => {
  const { write } = await proxy(t, TOKEN, failure(503));
  await assert.rejects(write("auth/token/renew-self"), { status: 503 });
});

test("no lookup consumes one of a token's uses", async (t) => {
  const { write, requests } = await proxy(t, { auth: { ...TOKEN.auth, num_uses: 1 } }, remaining(90));
  await write("auth/token/create");
  assert.ok(requests.every(({ url }) => !url.includes("/lookup")));
});

test("a token looks itself up, in the namespace of the request's path", async (t) => {
  const { write, requests } = await proxy(t, TOKEN, remaining(90));
  await write("team/auth/app/login");
  const { url, headers } = requests[1] ?? {};
  assert.deepEqual([url, headers?.["x-vault-token"]], ["/v1/team/auth/token/lookup-self", "cached"]);
});

for (const path of ["team/db/creds/app", "team/sys/leases/renew"]) {
  test(`a lease is looked up in the namespace of ${path}`, async (t) => {
    const { write, requests } = await proxy(t, LEASE, remaining(90));
    await write(path);
    assert.equal(requests[1]?.url, "/v1/team/sys/leases/lookup");
  });
}

test("no two requests bypass the cache with the same header", async (t) => {
  const { write, requests } = await proxy(t, LEASE, remaining(1));
  await Promise.all([write("db/creds/app"), write("db/creds/app")]);
  assert.equal(new Set(requests.flatMap(({ headers }) => headers[BYPASS] ?? [])).size, 2);
});

test("other clients take the cache's response as it is", async (t) => {
  const { client } = await proxy(t, LEASE, remaining(1));
  assert.equal((await client.with({ checksCachedGrants: false }).write("db/creds/app"))?.requestId, "cache");
});

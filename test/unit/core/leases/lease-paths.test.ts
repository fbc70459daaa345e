import assert from "node:assert/strict";
import { test } from "node:test";
import { valueBytesOf } from "#storage/kv-store.ts";
import { isGood } from "../tokens/stage/revoke-core.ts";
import { leaseCore } from "./lease-core.ts";

test("tokens are found as leases: folder by folder down to an id, which tells how long it lives and revokes it", async () => {
  const { core, login } = await leaseCore();
  const token = await login("staff", "ada");
  const keysOf = async (path: string) => (await core.list(`sys/leases/lookup${path}`)).data.keys;
  assert.deepEqual(await keysOf(""), ["auth/"]);
  assert.deepEqual(await keysOf("/auth/staff/login"), ["ada/"]);
  const [name] = (await keysOf("/auth/staff/login/ada")) as [string];
  const lease_id = `auth/staff/login/ada/${name}`;
  const { data } = await core.post("sys/leases/lookup", { lease_id }, token);
  assert.deepEqual([data.id, data.ttl, data.renewable, data.last_renewal], [lease_id, 3600, true, null]);
  assert.equal((await core.post("sys/leases/revoke", { lease_id, sync: true })).status, 204);
  assert.equal(await isGood(core, token), false);
  assert.equal((await core.list("sys/leases/lookup/auth/staff")).status, 404);
});

test("the lease that a path names is revoked, whatever the body names", async () => {
  const { core, login } = await leaseCore();
  const tokens = [await login("staff", "ada"), await login("staff", "ben")] as const;
  const idOf = async (user: string) =>
    `auth/staff/login/${user}/${(await core.list(`sys/leases/lookup/auth/staff/login/${user}`)).data.keys[0]}`;
  const [ada, ben] = [await idOf("ada"), await idOf("ben")];
  assert.equal((await core.post(`sys/leases/revoke/${ada}`, { lease_id: ben })).status, 204);
  assert.deepEqual([await isGood(core, tokens[0]), await isGood(core, tokens[1])], [false, true]);
});

test("invalid requests are rejected with Vault's messages", async () => {
  const { core, login } = await leaseCore();
  await login("staff", "ada");
  const [name] = (await core.list("sys/leases/lookup/auth/staff/login/ada")).data.keys as [string];
  const renewal = (lease_id: string) => core.post("sys/leases/renew", { lease_id });
  const rejections = [
    [await renewal(`auth/staff/login/ada/${name}`), "tokens cannot be renewed through this endpoint"],
    [await renewal(`auth/other/login/ada/${name}`), "lease not found"],
    [await core.post("sys/renew/a/b"), "lease not found"],
    [await core.post("sys/leases/lookup", { lease_id: "a/b" }), "invalid lease"],
    [await core.post("sys/leases/lookup"), "lease_id must be specified"],
    [await core.post("sys/leases/revoke-prefix"), "prefix must be specified"],
  ] as const;
  for (const [{ status, errors }, says] of rejections) assert.deepEqual([status, errors], [400, [says]]);
});

test("a revocation returns when it is done, unless the client declines to wait", async () => {
  const { core } = await leaseCore();
  const gone = { lease_id: "a/b" };
  assert.equal((await core.post("sys/leases/revoke", gone)).status, 204);
  assert.equal((await core.post("sys/leases/revoke", { ...gone, sync: false })).status, 202);
});

test("a list does not read all tokens with large metadata into memory at once", async (t) => {
  const { core } = await leaseCore();
  const body = { ttl: "1h", meta: { a: "x".repeat(900_000) } };
  for (let count = 0; count < 6; count++) await core.post("auth/token/create", body);
  const reads = t.mock.method(core.store, "entries");
  assert.equal((await core.list("sys/leases/lookup/auth/token/create")).data.keys.length, 6);
  const pages = await Promise.all(reads.mock.calls.map(({ result }) => result ?? []));
  assert.ok(Math.max(...pages.map(valueBytesOf)) < 2 ** 21);
});

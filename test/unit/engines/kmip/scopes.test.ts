import assert from "node:assert/strict";
import { test } from "node:test";
import { findAll, item } from "#integrations/kmip/message/vocabulary.ts";
import { aClient, aKey, aKmipCore, ask, derOf, done, id, ROLE } from "#test/kmip/kmip-stage.ts";

test("roles of a scope share its keys and differ in what they may do; other scopes have their own", async () => {
  const client = await aClient();
  const { core } = client;
  const key = await aKey(client);
  const clientOf = async (role: string, operations: Record<string, boolean>) => {
    await done(core.post(role, operations));
    const { certificate = "" } = await done(core.post(`${role}/credential/generate`));
    return { core, certificate: derOf(certificate) };
  };
  const reader = await clientOf("kmip/scope/storage/role/reader", { operation_get: true });
  await ask(reader, "get", [id(key)]);
  await assert.rejects(ask(reader, "destroy", [id(key)]), /does not allow the operation Destroy/);
  await done(core.post("kmip/scope/other"));
  const stranger = await clientOf("kmip/scope/other/role/reader", { operation_all: true });
  await assert.rejects(ask(stranger, "get", [id(key)]), /no such object/);
  assert.equal((await ask(stranger, "locate", [])).items.length, 0);
});

test("permissions are added and taken away one by one, or all at once", async () => {
  const core = await aKmipCore();
  const role = "kmip/scope/storage/role/r";
  const rights = async (change: Record<string, unknown>) => {
    await done(core.post(role, change));
    const names = Object.keys(await done(core.get(role)));
    return names.filter((name) => name.startsWith("operation_"));
  };
  assert.deepEqual(await rights({ operation_get: true, operation_locate: true }), [
    "operation_locate",
    "operation_get",
  ]);
  assert.deepEqual(await rights({ operation_get: false }), ["operation_locate"]);
  assert.deepEqual(await rights({ tls_client_ttl: "1h" }), ["operation_locate"]);
  assert.deepEqual(await rights({ operation_all: true }), ["operation_all"]);
  assert.equal((await rights({ operation_destroy: false })).includes("operation_destroy"), false);
  for (const [change, expected] of [
    [{ operation_all: false, operation_get: true }, ["operation_get"]],
    [{ operation_get: true }, ["operation_get"]],
    [{ operation_all: false }, []],
    [{ operation_sign: true }, []],
  ] as const) {
    await rights({ operation_all: true });
    assert.deepEqual(await rights(change), expected);
  }
  await rights({ operation_destroy: true, operation_create: true });
  assert.deepEqual(await rights({ operation_all: false, operation_get: true }), ["operation_get"]);
  assert.deepEqual(await rights({ operation_all: false }), ["operation_get"]);
  await rights({ operation_all: true });
  await rights({ operation_destroy: false });
  await rights({ operation_destroy: true });
  assert.deepEqual(await rights({ operation_all: false }), []);
  await rights({ operation_get: true });
  assert.deepEqual(await rights({ operation_none: true }), []);
  assert.equal((await core.post(role, { operation_none: true, operation_get: true })).status, 400);
});

test("a revoked certificate is denied, even if its serial number is known elsewhere", async () => {
  const client = await aClient();
  const { core } = client;
  const [serial] = (await done(core.list(`${ROLE}/credential`))).keys ?? [];
  await done(core.post("kmip/scope/storage/role/other", { operation_all: true }));
  const foreign = await core.post("kmip/scope/storage/role/other/credential/revoke", {
    serial_number: serial,
  });
  assert.match(String(foreign.errors), /nothing was revoked/);
  await ask(client, "query", []);
  for (let times = 0; times < 2; times++)
    await done(core.post(`${ROLE}/credential/revoke`, { serial_number: serial }));
  assert.equal((await core.list(`${ROLE}/credential`)).status, 404);
  await assert.rejects(ask(client, "query", []), /unknown or revoked/);
});

test("the certificate chain of a revocation has a limit", async () => {
  const { core } = await aClient();
  const certificate = `${(await done(core.get("kmip/ca"))).ca_pem}\n`.repeat(101);
  const { errors } = await core.post(`${ROLE}/credential/revoke`, { certificate });
  assert.match(String(errors), /more than 100 certificates/);
});

test("a scope with keys is deleted only by force, with all that it had; a new one of its name is empty", async () => {
  const client = await aClient();
  const { core } = client;
  const key = await aKey(client);
  assert.match(String((await core.delete("kmip/scope/storage")).errors), /has objects/);
  await done(core.request({ method: "DELETE", path: "kmip/scope/storage", query: { force: "true" } }));
  await assert.rejects(ask(client, "get", [id(key)]), /unknown or revoked/);
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("logical/").length === 0, "the data of the scope are gone");
  await core.stopLeaderTasks();
  await done(core.post("kmip/scope/storage"));
  await done(core.post(ROLE, { operation_all: true }));
  const next = await aClient(core);
  assert.equal(findAll(await ask(next, "locate", []), "uniqueIdentifier").length, 0);
});

test("a scope's objects with long identifiers are deleted in steps that fit a log entry", async () => {
  const client = await aClient();
  const { core } = client;
  const object = item.structure("opaqueObject", item.bytes("data", new Uint8Array(8)));
  for (let at = 0; at < 200; at++)
    await ask(client, "import", [id(`${at}${"€".repeat(250)}`), item.enumeration("objectType", 8), object]);
  let most = 0;
  core.consensus.intercept(({ writes }) => {
    most = Math.max(most, writes.map(({ key }) => key).join("").length);
    return undefined;
  });
  await done(core.request({ method: "DELETE", path: "kmip/scope/storage", query: { force: "true" } }));
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("logical/").length === 0, "the scope's data is deleted");
  await core.stopLeaderTasks();
  assert.ok(most < 256 * 1024, `${most} bytes of keys`);
});

test("nobody but a listener may speak for a client, not even with the root token", async () => {
  const { core, certificate } = await aClient();
  const query = { message: "" };
  const asked = { method: "GET", path: "kmip/message/7/get", query, certificates: [certificate] } as const;
  assert.equal((await core.request(asked)).status, 403);
  assert.equal((await core.request({ ...asked, token: null })).status, 403);
});

test("keys are stored encrypted, and their names too", async () => {
  const client = await aClient();
  const secret = new Uint8Array(24).fill(9);
  await ask(client, "register", [
    item.enumeration("objectType", 8),
    item.structure("templateAttribute"),
    item.structure("opaqueObject", item.bytes("data", secret)),
  ]);
  const { store } = client.core;
  for (const key of store.allKeys(""))
    assert.ok(!Buffer.from(store.get(key)?.value ?? []).includes(Buffer.from(secret)), key);
});

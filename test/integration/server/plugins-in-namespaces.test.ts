// Teams mount the plugins that the root namespace has registered.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const ALL = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const directory = new PluginDirectory();
let server: UnsealedServer;

before(async () => {
  server = await UnsealedServer.start({ tls: false, config: directory.config });
  const auth = directory.registration("ledger", ["LEDGER_TYPE=auth"]);
  (await server.root.put("/v1/sys/plugins/catalog/secret/ledger", directory.registration())).expect(204);
  (await server.root.put("/v1/sys/plugins/catalog/auth/ledger", auth)).expect(204);
});
after(async () => {
  await server?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

/** A namespace with a plugin at `books/`. @returns its administrator, who has no permissions elsewhere */
async function aTeam(name: string): Promise<HttpClient> {
  const { root } = server;
  (await root.put(`/v1/sys/namespaces/${name}`)).expect(200);
  (await root.put(`/v1/${name}/sys/policies/acl/admin`, { policy: ALL })).expect(204);
  const made = (await root.put(`/v1/${name}/auth/token/create`, { policies: ["admin"] })).expect(200);
  const admin = server.as(made.json.auth.client_token);
  (await admin.put(`/v1/${name}/sys/mounts/books`, { type: "ledger" })).expect(204);
  return admin;
}

test("two teams have the same plugin at the same path, each with its own data", async () => {
  const [red, blue] = [await aTeam("red"), await aTeam("blue")];
  (await red.put("/v1/red/books/notes/a", { text: "of red" })).expect(204);
  (await blue.get("/v1/blue/books/notes/a")).expect(404);
  (await blue.put("/v1/blue/books/notes/a", { text: "of blue" })).expect(204);
  (await red.put("/v1/red/sys/plugins/reload/backend", { plugin: "ledger" })).expect(200);
  assert.deepEqual((await red.get("/v1/red/books/notes/a")).expect(200).json.data, { text: "of red" });
  const { mountPoint } = (await red.get("/v1/red/books/caller")).expect(200).json.data;
  assert.equal(mountPoint, "red/books/");
  (await server.root.get("/v1/books/notes/a")).expect(404);
});

test("a reload by name covers all namespaces from the root namespace, and only its own from another", async () => {
  const { root } = server;
  for (const version of ["v1.0.0", "v2.0.0"])
    (
      await root.put("/v1/sys/plugins/catalog/secret/pinned", { ...directory.registration(), version })
    ).expect(204);
  const pin = async (version: string) =>
    (await root.put("/v1/sys/plugins/pins/secret/pinned", { version })).expect(200);
  await pin("v1.0.0");
  const teams = ["gold", "gray"];
  for (const team of teams) {
    (await root.put(`/v1/sys/namespaces/${team}`)).expect(200);
    (await root.put(`/v1/${team}/sys/mounts/pinned`, { type: "pinned" })).expect(204);
    (await root.get(`/v1/${team}/pinned/caller`)).expect(200);
  }
  const versionsAfter = async (reload: string) => {
    (await root.put(`/v1/${reload}`)).expect(200);
    const mounts = await Promise.all(teams.map((team) => root.get(`/v1/${team}/sys/mounts/pinned`)));
    return mounts.map((mount) => mount.expect(200).json.data.running_plugin_version);
  };
  await pin("v2.0.0");
  assert.deepEqual(await versionsAfter("gold/sys/plugins/reload/secret/pinned"), ["v2.0.0", "v1.0.0"]);
  assert.deepEqual(await versionsAfter("sys/plugins/reload/auth/pinned"), ["v2.0.0", "v1.0.0"]);
  assert.deepEqual(await versionsAfter("sys/plugins/reload/secret/pinned"), ["v2.0.0", "v2.0.0"]);
});

test("a team's administrator sees the plugins, and cannot add or remove one for the whole cluster", async () => {
  const admin = await aTeam("green");
  const path = "/v1/green/sys/plugins/catalog/secret";
  assert.equal((await admin.get(`${path}/ledger`)).expect(200).json.data.command, "ledger");
  const rejected = [
    await admin.put(`${path}/mine`, directory.registration()),
    await admin.send({ method: "DELETE", path: `${path}/ledger` }),
  ];
  for (const response of rejected)
    assert.match(response.expect(400).json.errors[0], /only available in the root/);
  (await server.root.put(`${path}/mine`, directory.registration())).expect(204);
  (await server.root.get("/v1/sys/plugins/catalog/secret/mine")).expect(200);
});

test("a plugin's requests use the namespace of its mount", async () => {
  const admin = await aTeam("olive");
  const policy = 'length = 12\nrule "charset" { charset = "o" }';
  (await admin.put("/v1/olive/sys/policies/password/o", { policy })).expect(204);
  assert.equal(
    (await admin.get("/v1/olive/books/password/o")).expect(200).json.data.password,
    "o".repeat(12),
  );
  const wrapped = (await admin.put("/v1/olive/books/wrapped", { text: "for one reader" })).expect(200);
  const reader = server.as(wrapped.json.data.token);
  const opened = await reader.put("/v1/olive/sys/wrapping/unwrap");
  assert.deepEqual(opened.expect(200).json.data, { text: "for one reader" });
  const { token } = (await admin.get("/v1/olive/books/identity")).expect(200).json.data;
  const claims = JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
  assert.equal(claims["vaultproject.io"].namespace_path, "olive/");
  const { pathname } = new URL(claims.iss);
  const { keys } = (await server.anybody.get(`${pathname}/.well-known/keys`)).expect(200).json;
  const { kid } = JSON.parse(Buffer.from(token.split(".")[0], "base64url").toString());
  assert.ok(keys.some((key: { kid: string }) => key.kid === kid));
});

test("users log in by a plugin of their namespace, and its engines know them", async () => {
  const admin = await aTeam("pink");
  (await admin.put("/v1/pink/sys/auth/people", { type: "ledger" })).expect(204);
  (await admin.put("/v1/pink/sys/policies/acl/readers", { policy: ALL })).expect(204);
  const login = await server.anybody.put("/v1/pink/auth/people/login", { password: "right" });
  const ada = server.as(login.expect(200).json.auth.client_token);
  (await ada.put("/v1/pink/auth/token/renew-self")).expect(200);
  const { entity_id: id } = login.json.auth;
  (await admin.put(`/v1/pink/identity/entity/id/${id}`, { name: "ada-of-pink" })).expect(204);
  assert.equal((await ada.get("/v1/pink/books/person")).expect(200).json.data.name, "ada-of-pink");
  (await ada.get("/v1/red/books/person")).expect(403);
});

test("a locked namespace gets nothing from its plugin, whose accounts still end", async () => {
  const admin = await aTeam("lime");
  const { lease_id: id } = (await admin.get("/v1/lime/books/creds/reader")).expect(200).json;
  assert.equal(directory.accounts.length, 1);
  const lease = { lease_id: id, increment: 1 };
  (await admin.put("/v1/lime/sys/leases/lookup", lease)).expect(200);
  (await server.root.put("/v1/sys/namespaces/api-lock/lock/lime")).expect(200);
  (await admin.get("/v1/lime/books/creds/reader")).expect(503);
  (await server.root.put("/v1/sys/namespaces/api-lock/unlock/lime")).expect(204);
  (await admin.put("/v1/lime/sys/leases/revoke", { lease_id: id, sync: true })).expect(204);
  assert.deepEqual(directory.accounts, []);
});

test("a deleted namespace takes the accounts of its plugins along, and its name is free again", async () => {
  const admin = await aTeam("teal");
  (await admin.get("/v1/teal/books/creds/reader")).expect(200);
  assert.equal(directory.accounts.length, 1);
  (await server.root.send({ method: "DELETE", path: "/v1/sys/namespaces/teal" })).expect(200);
  await until("its account is gone", () => directory.accounts.length === 0 || undefined);
  await until("its name is free", async () =>
    (await server.root.get("/v1/sys/namespaces/teal")).status === 404 ? true : undefined,
  );
  const next = await aTeam("teal");
  (await next.get("/v1/teal/books/notes/a")).expect(404);
});

test("the list of holders names an auth plugin to callers who can list auth methods", async () => {
  const admin = await aTeam("audited");
  (await admin.put("/v1/audited/sys/auth/partners", { type: "ledger" })).expect(204);
  const path = "/v1/audited/sys/internal/ui/holders?path=books/a";
  const row = { kind: "login", name: "*", path: "auth/partners/" };
  const { data } = (await admin.get(path)).expect(200).json;
  assert.deepEqual([data.decided_at_login, data.is_complete], [[row], false]);
  const policy = `${ALL}\npath "sys/auth" { capabilities = ["deny"] }`;
  (await admin.put("/v1/audited/sys/policies/acl/admin", { policy })).expect(204);
  assert.equal((await admin.get(path)).expect(200).json.data.decided_at_login, undefined);
});

// The database engine of the real server with a database whose driver is a plugin.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const directory = new PluginDirectory("ledger-database-plugin.ts");
let server: UnsealedServer;

const write = (path: string, body: object = {}) => server.root.put(`/v1/${path}`, body);
const read = (path: string) => server.root.get(`/v1/${path}`);
const passwordOf = (name: string) => readFileSync(join(directory.ledger, name), "utf8");
const CONFIG = {
  plugin_name: "ledger-db",
  username: "root",
  allowed_roles: "*",
  region: "north",
  api_token: "t",
};

before(async () => {
  writeFileSync(join(directory.ledger, "root"), "first");
  server = await UnsealedServer.start({ tls: false, config: directory.config });
  (await write("sys/plugins/catalog/database/ledger-db", directory.registration())).expect(204);
  (await write("sys/mounts/database", { type: "database" })).expect(204);
  (await write("database/config/books", { ...CONFIG, password: "first" })).expect(204);
  (await write("database/roles/reader", { db_name: "books", default_ttl: "1h" })).expect(204);
});
after(async () => {
  await server?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

test("settings that only the plugin knows are kept, and secret ones are not shown", async () => {
  const { data } = (await read("database/config/books")).expect(200).json;
  assert.deepEqual(data.connection_details, { username: "root", region: "north" });
});

test("a login that the plugin rejects is rejected when it is configured", async () => {
  const { errors } = (await write("database/config/wrong", { ...CONFIG, password: "guess" })).expect(
    400,
  ).json;
  assert.match(errors[0], /the ledger refuses the login/);
});

test("the plugin names a new account, which is deleted with its lease", async () => {
  const {
    data,
    lease_id: id,
    lease_duration: seconds,
  } = (await read("database/creds/reader")).expect(200).json;
  assert.match(data.username, /^chosen-reader-/);
  assert.equal(passwordOf(data.username), data.password);
  assert.equal(seconds, 3600);
  (await write("sys/leases/renew", { lease_id: id })).expect(200);
  (await write("sys/leases/revoke", { lease_id: id, sync: true })).expect(204);
  assert.deepEqual(directory.accounts, ["root"]);
});

test("passwords of the engine's own account and of static roles are changed by the plugin", async () => {
  (await write("database/rotate-root/books")).expect(204);
  assert.notEqual(passwordOf("root"), "first");
  writeFileSync(join(directory.ledger, "robot"), "old");
  (
    await write("database/static-roles/robot", { db_name: "books", username: "robot", rotation_period: "1h" })
  ).expect(204);
  const { data } = (await read("database/static-creds/robot")).expect(200).json;
  await until(
    "the static role has its new password",
    () => passwordOf("robot") === data.password || undefined,
  );
  (await read("database/creds/reader")).expect(200);
});

test("teams use the same plugin for databases of their own", async () => {
  (await write("sys/namespaces/team")).expect(200);
  (await write("team/sys/mounts/database", { type: "database" })).expect(204);
  (await write("team/database/config/books", { ...CONFIG, password: passwordOf("root") })).expect(204);
  (await write("team/database/roles/member", { db_name: "books", default_ttl: "1h" })).expect(204);
  const { data, lease_id: id } = (await read("team/database/creds/member")).expect(200).json;
  assert.equal(passwordOf(data.username), data.password);
  (await write("team/sys/leases/revoke", { lease_id: id, sync: true })).expect(204);
  assert.ok(!directory.accounts.includes(data.username));
});

test("a database that nobody has registered is rejected", async () => {
  const { errors } = (await write("database/config/x", { plugin_name: "nobodys-db" })).expect(400).json;
  assert.match(errors[0], /there is no such plugin/);
});

test("a plugin's stored secret is not sent to a new server", async () => {
  const path = "database/config/moved";
  const unverified = { password: "p", verify_connection: false };
  (await write(path, { ...CONFIG, ...unverified, url: "http://old.invalid" })).expect(204);
  const moved = { ...unverified, url: "http://new.invalid" };
  assert.match((await write(path, moved)).expect(400).json.errors[0], /^api_token is missing: a new server/);
  (await write(path, { ...CONFIG, ...moved })).expect(204);
});

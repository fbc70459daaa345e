// The storages of an old server are read as its own backends write them. MariaDB and PostgreSQL are real; etcd and Consul are fakes
// that answer as those programs do.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { consulEntries } from "#apps/cli/commands/import/storages/consul-storage.ts";
import { etcdEntries } from "#apps/cli/commands/import/storages/etcd-storage.ts";
import { mysqlEntries } from "#apps/cli/commands/import/storages/mysql-storage.ts";
import { postgresqlEntries } from "#apps/cli/commands/import/storages/postgresql-storage.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { access, assertAllRead, WRITTEN } from "#test/written-storage.ts";

const MANAGEMENT_TOKEN = { Policies: [{ ID: "00000000-0000-0000-0000-000000000001" }] };

test("the table of a Vault in MySQL", { skip: mariadbMissing() }, async () => {
  await using server = await Mariadb.start();
  await server.query("CREATE DATABASE vault");
  await server.query(
    "CREATE TABLE vault.vault (vault_key varbinary(3072), vault_value mediumblob, PRIMARY KEY (vault_key))",
  );
  const rows = [...WRITTEN].map(([key, value]) => `(x'${Buffer.from(key).toHex()}', x'${value.toHex()}')`);
  await server.query(`INSERT INTO vault.vault VALUES ${rows.join()}`);
  const { username = "", password = "" } = server.config;
  const settings = { address: `127.0.0.1:${server.port}`, username, password };
  await assertAllRead(mysqlEntries(access(settings)));
  const environment = { VAULT_MYSQL_USERNAME: username, VAULT_MYSQL_PASSWORD: password };
  await assertAllRead(mysqlEntries({ ...access({ ...settings, username: "other" }), environment }));
});

test("a MariaDB import logs in with ed25519", { skip: mariadbMissing() }, async () => {
  await using server = await Mariadb.start();
  await server.query("CREATE DATABASE vault");
  await server.query("CREATE TABLE vault.vault (vault_key varbinary(3072), vault_value mediumblob)");
  await server.query("INSTALL SONAME 'auth_ed25519'");
  await server.query("CREATE USER eda@'%' IDENTIFIED VIA ed25519 USING PASSWORD('pw')");
  await server.query("GRANT SELECT ON vault.* TO eda@'%'");
  const settings = { address: `127.0.0.1:${server.port}`, username: "eda", password: "pw" };
  assert.deepEqual(await Array.fromAsync(mysqlEntries(access(settings))), []);
});

test("the table of a Vault in PostgreSQL", { skip: postgresqlMissing() }, async () => {
  await using server = await Postgresql.start();
  await server.query("CREATE TABLE vault_kv_store (parent_path text, path text, key text, value bytea)");
  const rows = [...WRITTEN].map(([key, value]) => {
    const slash = key.lastIndexOf("/") + 1;
    return `('', '/${key.slice(0, slash)}', '${key.slice(slash)}', '\\x${value.toHex()}')`;
  });
  await server.query(`INSERT INTO vault_kv_store VALUES ${rows.join()}`);
  const { username, password, connection_url: url = "" } = server.config;
  const address = url.replace("{{username}}:{{password}}", `${username}:${password}`);
  await assertAllRead(postgresqlEntries(access({ connection_url: address })));

  await server.query(`CREATE ROLE reader LOGIN PASSWORD 'reader'; GRANT SELECT ON vault_kv_store TO reader;
    ALTER TABLE vault_kv_store ENABLE ROW LEVEL SECURITY; CREATE POLICY most ON vault_kv_store USING (key <> 'top')`);
  const restricted = access({ connection_url: url.replace("{{username}}:{{password}}", "reader:reader") });
  await assert.rejects(Array.fromAsync(postgresqlEntries(restricted)), /row-level security/);

  await server.query("CREATE SCHEMA moved; ALTER TABLE vault_kv_store SET SCHEMA moved");
  const inSchema = `${address.split("?")[0]}?search_path=moved&options=-c%20statement_timeout=5000`;
  await assertAllRead(postgresqlEntries(access({ connection_url: inSchema })));

  await server.query("CREATE TABLE vault_kv_store (LIKE moved.vault_kv_store); CREATE ROLE moved SUPERUSER");
  for (const query of ["role=moved", "SEARCH_PATH=moved"])
    await assertAllRead(postgresqlEntries(access({ connection_url: `${address.split("?")[0]}?${query}` })));
});

test("a PostgreSQL import does not guess the table or database", { skip: postgresqlMissing() }, async () => {
  await using server = await Postgresql.start();
  for (const table of ["vault_kv_store", "openbao_kv_store"])
    await server.query(`CREATE TABLE ${table} (path text, key text, value bytea)`);
  const { username, password, connection_url: url = "" } = server.config;
  const [address = ""] = url.replace("{{username}}:{{password}}", `${username}:${password}`).split("?");
  const read = (settings: Record<string, string>) => Array.fromAsync(postgresqlEntries(access(settings)));
  await assert.rejects(read({ connection_url: address }), /has both vault_kv_store and openbao_kv_store/);
  assert.deepEqual(await read({ connection_url: address, table: "openbao_kv_store" }), []);
  await assert.rejects(read({ connection_url: `${address}?database=other` }), /"other" does not exist/);
  await assert.rejects(read({ connection_url: `${address}?dbname=a&dbname=b` }), /"a" does not exist/);
  await assert.rejects(read({ connection_url: "host=127.0.0.1 port=1 service=vault" }), /service files/);
});

test("a PostgreSQL import uses PG variables for what the URL omits", {
  skip: postgresqlMissing(),
}, async () => {
  await using server = await Postgresql.start();
  const { username: PGUSER, password: PGPASSWORD } = server.config;
  const environment = {
    PGHOST: "127.0.0.1",
    PGPORT: String(server.port),
    PGUSER,
    PGPASSWORD,
    PGDATABASE: "a",
  };
  const read = (url: string) => postgresqlEntries({ ...access({ connection_url: url }), environment }).next();
  await assert.rejects(read("postgres://"), /"a" does not exist/);
  await assert.rejects(read("database=b"), /"b" does not exist/);
});

test("a Consul import rejects another namespace", async () => {
  const environment = { CONSUL_NAMESPACE: "team" };
  await assert.rejects(
    consulEntries({ ...access({ address: "127.0.0.1:1" }), environment }).next(),
    /CONSUL_NAMESPACE/,
  );
});

test("a PostgreSQL import enforces require_auth", { skip: postgresqlMissing() }, async () => {
  await using server = await Postgresql.start();
  const { username, password, connection_url: url = "" } = server.config;
  const [address] = url.replace("{{username}}:{{password}}", `${username}:${password}`).split("?");
  const entries = postgresqlEntries(access({ connection_url: `${address}?require_auth=md5` }));
  await assert.rejects(entries.next(), /which require_auth does not allow/);
});

test("a PostgreSQL import rejects a restriction that it cannot enforce", async () => {
  const entries = postgresqlEntries(
    access({ connection_url: "postgres://127.0.0.1:1/v?gssencmode=require" }),
  );
  await assert.rejects(entries.next(), /cannot enforce gssencmode/);
});

test("the keys of a Vault in etcd, as they were at the first page", async () => {
  const stored = [...WRITTEN]
    .map(([key, value]) => ({ key: Buffer.from(`/vault/${key}`), value }))
    .sort((a, b) => Buffer.compare(a.key, b.key));
  await using server = await FakeVault.start(({ url, body, headers }) => {
    const asked = JSON.parse(body);
    if (url === "/v3/auth/authenticate") return { json: { token: `${asked.name}:${asked.password}` } };
    assert.equal(headers.authorization, "reader:pw");
    const [from, to] = [asked.key, asked.range_end].map((text: string) => Buffer.from(text, "base64"));
    if (!from || !to) return { status: 400 };
    assert.equal(asked.revision, from.toString() === "/vault/" ? undefined : "42");
    const found = stored.filter(({ key }) => Buffer.compare(key, from) >= 0 && Buffer.compare(key, to) < 0);
    const kvs = found
      .slice(0, asked.limit)
      .map(({ key, value }) => ({ key: key.toBase64(), value: value.toBase64() }));
    return { json: { header: { revision: "42" }, kvs, ...(found.length > kvs.length && { more: true }) } };
  });
  const settings = { address: `http://127.0.0.1:1,${server.address}`, username: "reader", password: "pw" };
  await assertAllRead(etcdEntries(access(settings)));
  await assertAllRead(etcdEntries(access({ ...settings, path: "//vault/./" })));
});

test("an etcd import with credentials works if authentication is disabled", async () => {
  await using server = await FakeVault.start(({ url }) =>
    url === "/v3/auth/authenticate"
      ? { status: 400, json: { code: 9, message: "etcdserver: authentication is not enabled" } }
      : { json: { header: { revision: "1" } } },
  );
  const settings = { address: server.address, username: "reader", password: "pw" };
  assert.deepEqual(await Array.fromAsync(etcdEntries(access(settings))), []);
});

test("an etcd import says how to replace a certificate with a common name", async () => {
  await using server = await FakeVault.start(() => ({
    status: 400,
    json: { message: "CommonName of client sending a request against gateway" },
  }));
  await assert.rejects(etcdEntries(access({ address: server.address })).next(), /without a common name/);
});

test("the keys of a Vault in Consul, but one that is gone since it was listed", async () => {
  await using server = await FakeVault.start(({ method, url, body, headers }) => {
    assert.equal(headers["x-consul-token"], "secret");
    const keys = [...WRITTEN.keys(), "logical/gone"].map((key) => `vault/${key}`);
    if (url === "/v1/acl/token/self") return { json: MANAGEMENT_TOKEN };
    if (method === "GET") {
      const folder = decodeURIComponent(url.replace("/v1/kv/", "").replace("?keys&separator=/", ""));
      if (folder === "vault/core/lock") return { json: [{ Key: folder, Session: "of an active server" }] };
      const below = keys.filter((key) => key.startsWith(folder)).map((key) => key.slice(folder.length));
      return { json: [...new Set(below.map((key) => folder + (/^[^/]*\/?/.exec(key)?.[0] ?? "")))] };
    }
    const operations: { KV: { Verb: string; Key: string } }[] = JSON.parse(body);
    assert.ok(operations.length <= 64);
    const gone = operations.findIndex(({ KV }) => KV.Key === "vault/logical/gone");
    if (gone >= 0)
      return { status: 409, json: { Results: null, Errors: [{ OpIndex: gone, What: "key doesn't exist" }] } };
    const Results = operations.map(({ KV: { Key } }) => {
      return { KV: { Key, Value: WRITTEN.get(Key.slice("vault/".length))?.toBase64() ?? null } };
    });
    return { json: { Results, Errors: null } };
  });
  const warnings: string[] = [];
  const settings = { address: server.address, token: "secret" };
  await assertAllRead(consulEntries(access(settings, (line) => warnings.push(line))));
  assert.match(warnings.join(), /still running/);
});

test("a Consul listing that omits keys which the token may not read stops the import", async () => {
  await using server = await FakeVault.start(() => ({
    json: [],
    headers: { "X-Consul-Results-Filtered-By-ACLs": "true" },
  }));
  const entries = consulEntries({
    ...access({ address: server.address, token: "narrow" }),
    tokenReadsAll: true,
  });
  await assert.rejects(Array.fromAsync(entries), /may not read all keys/);
});

test("a Consul import prefers CONSUL_HTTP_TOKEN_FILE to CONSUL_HTTP_TOKEN", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "coffer-consul-"));
  t.after(() => rm(directory, { recursive: true }));
  const environment = { CONSUL_HTTP_TOKEN_FILE: join(directory, "token"), CONSUL_HTTP_TOKEN: "stale" };
  await writeFile(environment.CONSUL_HTTP_TOKEN_FILE, "secret\n");
  await using server = await FakeVault.start(({ headers }) => ({
    status: headers["x-consul-token"] === "secret" ? 404 : 403,
    json: {},
  }));
  const entries = consulEntries({ ...access({ address: server.address }), environment, tokenReadsAll: true });
  assert.deepEqual(await Array.fromAsync(entries), []);
});

for (const [path, listed] of [
  ["", "/v1/kv/"],
  ["/", "/v1/kv/"],
  ["/team/vault", "/v1/kv/team/vault/"],
] as const) {
  test(`a Consul import with path "${path}" lists ${listed}`, async () => {
    await using server = await FakeVault.start(() => ({ status: 404, json: {} }));
    await Array.fromAsync(
      consulEntries({ ...access({ address: server.address, path }), tokenReadsAll: true }),
    );
    assert.equal(server.requests.at(-1)?.url, `${listed}?keys&separator=/`);
  });
}

const TOKEN = "/v1/acl/token/self";
const agent = (Version: string) => ({ "/v1/agent/self": { Config: { Version } } });
const servers = (acls: string) => ({ "/v1/agent/members": [{ Tags: { role: "consul", acls } }] });
const NARROW = { Policies: [{ ID: "narrow" }] };

for (const [what, responses, isRead] of [
  ["a narrow token and Consul 1.10", { [TOKEN]: NARROW, ...agent("1.10.12") }, false],
  ["a narrow token and Consul 1.11", { [TOKEN]: NARROW, ...agent("1.11.0") }, true],
  ["a narrow token and an unknown version", { [TOKEN]: NARROW }, false],
  ["a management token", { [TOKEN]: MANAGEMENT_TOKEN }, true],
  ["a management token with a role", { [TOKEN]: { ...MANAGEMENT_TOKEN, Roles: [{ ID: "deny" }] } }, false],
  [
    "the anonymous token",
    { [TOKEN]: { AccessorID: "00000000-0000-0000-0000-000000000002" }, ...agent("1.20.0") },
    false,
  ],
  ["no token and servers without ACLs", servers("0"), true],
  ["no token and servers with ACLs", { ...servers("1"), ...agent("1.20.0") }, false],
] as const)
  test(`Consul storage is ${isRead ? "read" : "rejected"} with ${what}`, async () => {
    await using server = await FakeVault.start(({ url }) => {
      const json = (responses as Record<string, object>)[url];
      return json ? { json } : { status: url.startsWith("/v1/kv/") ? 404 : 403, json: {} };
    });
    const reading = Array.fromAsync(consulEntries(access({ address: server.address })));
    if (isRead) assert.deepEqual(await reading, []);
    else await assert.rejects(reading, /add -consul-token-reads-all/);
  });

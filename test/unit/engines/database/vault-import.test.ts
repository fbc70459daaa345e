// What a Vault keeps of databases comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseEngine } from "#engines/database/database-engine.ts";
import { readAddress } from "#engines/database/plugins/mssql/server-address.ts";
import { withRequiredTls } from "#engines/database/plugins/postgresql/server-address.ts";
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { imported } from "#test/imported-mount.ts";

const HOUR = 3_600_000_000_000;
const PEM = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";

function staticRole(credentialType: number, account: object): object {
  return {
    db_name: "shop",
    statements: {
      rotation: [`ALTER USER {{name}} IDENTIFIED BY '{{${credentialType ? "public_key" : "password"}}}'`],
    },
    credential_type: credentialType,
    credential_config: {},
    static_account: {
      username: "web",
      password: "",
      private_key: null,
      rotation_period: HOUR,
      last_vault_rotation: new Date().toISOString(),
      ...account,
    },
  };
}

test("accounts keep their present passwords and keys", async () => {
  const { core, left } = await imported(databaseEngine, {
    "config/shop": {
      plugin_name: "mysql-database-plugin",
      allowed_roles: ["*"],
      connection_details: { connection_url: "{{username}}:{{password}}@tcp(127.0.0.1:1)/", username: "root" },
    },
    "static-role/by-password": staticRole(0, { password: "p1" }),
    "static-role/by-key": staticRole(1, { private_key: encodeBase64(utf8(PEM)) }),
  });
  assert.deepEqual(left, []);
  assert.equal((await core.get("old/static-creds/by-password")).data.password, "p1");
  assert.equal((await core.get("old/static-creds/by-key")).data.rsa_private_key, PEM);
});

test("a role keeps the statements of its legacy fields", async () => {
  const { core } = await imported(databaseEngine, {
    "config/shop": {
      plugin_name: "mysql-database-plugin",
      allowed_roles: ["*"],
      connection_details: { connection_url: "{{username}}:{{password}}@tcp(127.0.0.1:1)/", username: "root" },
    },
    "role/web": { db_name: "shop", statements: { creation_statements: "A", revocation_statements: "B" } },
  });
  const { data } = await core.get("old/roles/web");
  assert.deepEqual(
    [data.creation_statements, data.revocation_statements, data.renew_statements],
    [["A"], ["B"], []],
  );
});

test("a role is skipped if a key that limits its accounts has another case", async () => {
  const role = (statement: object) => ({
    db_name: "shop",
    statements: { creation: [JSON.stringify(statement)] },
  });
  const { left } = await imported(databaseEngine, {
    "role/exact": role({ db: "app", roles: [{ role: "read", db: "app" }] }),
    "role/inner": role({ roles: [{ role: "read", DB: "app" }] }),
    "role/outer": role({ roles: [{ roleName: "read" }], Scopes: [{ name: "app" }] }),
  });
  assert.deepEqual(left, ["the role inner", "the role outer"]);
});

test("a role with an empty JSON array as its statement is skipped", async () => {
  const { left } = await imported(databaseEngine, {
    "role/none": { db_name: "cache", statements: { creation: ["[]"] } },
    "role/default": { db_name: "cache", statements: { creation: [] } },
  });
  assert.deepEqual(left, ["the role none"]);
});

/** @returns the skipped items of a mount with one connection, and a role for each list of statements */
async function skipped(database: string, roles: Record<string, string[]>, serverVersion = "vault-2.0.1") {
  const records = Object.entries(roles).map(([name, creation]) => [
    `role/${name}`,
    { db_name: "db", statements: { creation } },
  ]);
  const config = connection(database);
  const { left } = await imported(
    databaseEngine,
    { "config/db": config, ...Object.fromEntries(records) },
    { serverVersion },
  );
  return left.map((what) => what.replace("the role ", ""));
}

function connection(database: string, connection_url = "sqlserver://127.0.0.1:1"): object {
  const host = "127.0.0.1";
  const place = {
    mssql: { connection_url },
    postgresql: { connection_url: "postgresql://127.0.0.1:1/db" },
    couchbase: { hosts: host, port: 1 },
    cassandra: { hosts: host, port: 1 },
  }[database] ?? { host, port: 1 };
  return { plugin_name: `${database}-database-plugin`, connection_details: { username: "root", ...place } };
}

test("a Redis role is skipped unless the old server applies the same rules", async () => {
  const roles = {
    array: ['["~app:*", "+@read", "(~log:* +set)"]', " "],
    none: [],
    two: ['["~app:*"]', '["+@all"]'],
    joined: ['["~app:* +@all"]'],
    text: ["~* +@all"],
    base64: [encodeBase64(utf8('["~*", "+@all"]'))],
    plain: ["~app:*", "+@read"],
  };
  const always = ["two", "joined", "text", "base64"];
  assert.deepEqual(await skipped("redis", roles), [...always, "plain"]);
  assert.deepEqual(await skipped("valkey", roles, "openbao-2.4.4"), [...always, "plain"]);
  assert.deepEqual(await skipped("valkey", roles, "openbao-2.5.0"), always);
});

test("a Couchbase role is skipped if the old server rejects its statement", async () => {
  const role = (bucket_name: string, scope_name = "", collection_name = "") =>
    JSON.stringify({ Roles: [{ role: "data_reader", bucket_name, scope_name, collection_name }] });
  const roles = {
    none: [],
    all: [role("*", "*", "*")],
    collection: [role("a", "b", "c")],
    "any-bucket": [role("*", "b")],
    "any-scope": [role("a", "*", "c")],
    base64: [encodeBase64(utf8(role("a")))],
    wrapped: [JSON.stringify([role("a")])],
  };
  assert.deepEqual(await skipped("couchbase", roles), ["any-bucket", "any-scope", "base64", "wrapped"]);
});

test("a role is skipped if only the old server splits its statements at a semicolon", async () => {
  const array = JSON.stringify(["EXEC('A; B')"]);
  const roles = {
    usual: ["CREATE LOGIN [{{name}}] WITH PASSWORD = '{{password}}'; -- it's new\n-- GRANT A;\nGRANT B;"],
    array: [array],
    encoded: [encodeBase64(utf8(array))],
    comment: ["GRANT A -- except; DENY B"],
    quoted: ["EXEC('A; B')"],
  };
  assert.deepEqual(await skipped("mssql", roles), ["comment", "quoted"]);
});

test("a Cassandra role is skipped if the old server does not replace its placeholder", async () => {
  const roles = { username: ["CREATE USER '{{username}}'"], name: ["CREATE USER '{{name}}'"] };
  assert.deepEqual(await skipped("cassandra", roles), ["name"]);
});

test("renew statements that the old server ignores are skipped", async () => {
  const { core, left } = await imported(databaseEngine, {
    "config/db": connection("mssql"),
    "role/web": { db_name: "db", statements: { creation: ["A"], renewal: ["B"] } },
  });
  assert.deepEqual(left, ["renew_statements of the role web"]);
  assert.deepEqual((await core.get("old/roles/web")).data.renew_statements, []);
});

test("a SQL Server connection verifies the certificate if the old server does", async () => {
  const url = "sqlserver://127.0.0.1:1";
  for (const [written, isUnverified] of [
    [url, true],
    [`${url}?encrypt=false&TrustServerCertificate=true`, true],
    [`${url}?encrypt=false`, false],
    [`${url}?encrypt=strict&TrustServerCertificate=true`, false],
    ["server=127.0.0.1,1;Encrypt=Optional;", false],
  ] as const) {
    const { core } = await imported(databaseEngine, { "config/db": connection("mssql", written) });
    const { connection_details } = (await core.get("old/config/db")).data;
    assert.equal(readAddress(connection_details).isUnverified, isUnverified, written);
  }
  const pinned = connection("mssql", `${url}?serverCertificate=db.pem`);
  assert.deepEqual((await imported(databaseEngine, { "config/db": pinned })).left, ["the connection db"]);
});

test("a PostgreSQL role is skipped if only the old server splits its statements", async () => {
  const roles = {
    usual: ["CREATE ROLE a; -- new\nGRANT b TO a;"],
    block: ["DO $$ BEGIN PERFORM 1; PERFORM 2; END $$;"],
    comment: ["GRANT ALL ON t TO a; -- except; REVOKE DELETE ON t FROM a"],
  };
  assert.deepEqual(await skipped("postgresql", roles), ["comment"]);
});

test("a rotation statement is split where the old server runs the rest of a comment", async () => {
  const { core } = await imported(databaseEngine, {
    "config/db": { ...connection("postgresql"), root_credentials_rotate_statements: ["A; -- b; C;", "D; E"] },
  });
  const { data } = await core.get("old/config/db");
  assert.deepEqual(data.root_credentials_rotate_statements, ["A", " -- b", " C", "D; E"]);
});

test("a PostgreSQL connection requires TLS if the old server does", () => {
  const url = "postgresql://127.0.0.1:1/db";
  for (const [written, hasCertificates, added] of [
    [url, true, ""],
    [`${url}?sslmode=prefer`, false, ""],
    [`${url}?sslmode=verify-full`, true, ""],
    [`${url}?sslmode=prefer`, true, "&sslmode=require"],
    ["host=127.0.0.1 sslmode=allow", true, " sslmode=require"],
    [`${url}?sslmode=verify-full&sslmode=disable`, false, "&sslmode=verify-full"],
  ] as const)
    assert.equal(withRequiredTls(written, hasCertificates), written + added);
});

test("a MongoDB connection verifies the certificate if the old server does", async () => {
  const url = "mongodb://127.0.0.1:1/admin?tls=true";
  const connection_details = {
    connection_url: `${url}&tlsAllowInvalidCertificates=true&%74lsAllowInvalidHostnames=true&w=1`,
    username: "root",
  };
  const { core } = await imported(databaseEngine, {
    "config/db": { plugin_name: "mongodb-database-plugin", connection_details },
  });
  assert.equal((await core.get("old/config/db")).data.connection_details.connection_url, `${url}&w=1`);
});

test("an unknown MongoDB option is named and removed, so that the connection works", async () => {
  const url = "mongodb://127.0.0.1:1/admin?connect=direct";
  const connection_details = { connection_url: `${url}&retries=3`, username: "root" };
  const { core, left } = await imported(databaseEngine, {
    "config/db": { plugin_name: "mongodb-database-plugin", connection_details },
  });
  assert.deepEqual(left, ["the option retries of the connection db"]);
  assert.equal((await core.get("old/config/db")).data.connection_details.connection_url, url);
});

test("a MySQL connection without certificates does not skip verification", async () => {
  const connection_url = "{{username}}:{{password}}@tcp(127.0.0.1:1)/?tls=true";
  const connection_details = { connection_url, username: "root", tls_skip_verify: true };
  const { core } = await imported(databaseEngine, {
    "config/db": { plugin_name: "mysql-database-plugin", connection_details },
  });
  assert.ok(!(await core.get("old/config/db")).data.connection_details.tls_skip_verify);
});

// Accounts of SQL Server, on one that is made up: what it is sent is judged by Microsoft's protocol and by what the statements do.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Connection, Request } from "tedious";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { databaseCore } from "#test/databases/database-core.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { FakeMssql } from "#test/databases/fake-mssql.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import type { Login } from "../../../conformance/accounts-contract-databases.ts";
import { type Kind, runDatabaseContract } from "../../../conformance/database-contract.ts";

function whoAmI({ port }: { port: number }, { username: userName, password }: Login, database?: string) {
  return new Promise<unknown>((resolve, reject) => {
    const connection = new Connection({
      server: "127.0.0.1",
      authentication: { type: "default", options: { userName, password } },
      options: { port, trustServerCertificate: true, ...(database !== undefined && { database }) },
    });
    connection.on("error", () => {});
    connection.connect((error) => {
      if (error) return reject(error);
      const request = new Request("SELECT SUSER_NAME()", () => connection.close());
      request.on("row", ([column]) => resolve(column.value));
      connection.execSqlBatch(request);
    });
  });
}

const CREATION =
  "CREATE LOGIN [{{name}}] WITH PASSWORD = '{{password}}'; USE [app]; CREATE USER [{{name}}] FOR LOGIN [{{name}}]";
const MSSQL: Kind = {
  missing: false,
  start: () => FakeMssql.start(),
  creation: [CREATION],
  statements: { failing: "EXEC no_such_procedure" },
  whoAmI,
  secure: ({ config }, tls_ca) => ({ connection_url: `${config.connection_url}?encrypt=true`, tls_ca }),
};

runDatabaseContract("SQL Server", MSSQL, (started) => {
  const server = () => started() as FakeMssql;

  async function withDatabase(config: object = {}): Promise<TestCore> {
    const core = await databaseCore(`tcp://127.0.0.1:${server().port}`);
    const made = await core.post("database/config/sql", {
      ...server().config,
      allowed_roles: "*",
      ...config,
    });
    assert.equal(made.status, 204, made.errors.join());
    const role = { db_name: "sql", creation_statements: `${CREATION}; GRANT SELECT TO [{{name}}]` };
    assert.equal((await core.post("database/roles/reader", role)).status, 204);
    return core;
  }

  test("a login goes with its sessions and its users of all databases", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    assert.match(data.username, /^v-root-reader-[0-9A-Za-z]{20}-\d{10}$/);
    assert.equal(await whoAmI(server(), data), data.username);
    assert.deepEqual([...server().state.users.keys()], [`app/${data.username}`]);
    const revoked = await core.post("sys/leases/revoke", { lease_id });
    assert.equal(revoked.status, 204, revoked.errors.join());
    assert.deepEqual([await server().users(), server().state.users.size], [[], 0]);
    await stopped(core);
  });

  test("a creation that is refused in its middle leaves nothing", async () => {
    const core = await withDatabase();
    await core.post("database/roles/reader", { creation_statements: `${CREATION}; GRUNT` });
    const { status, errors } = await core.get("database/creds/reader");
    assert.equal(status, 502);
    assert.equal(
      errors[0],
      "creation_statements: the database reports: Incorrect syntax near the beginning. (102)",
    );
    assert.deepEqual(await server().users(), []);
  });

  test("a contained database has users alone, whose passwords change too", async () => {
    const connection_url = `server=127.0.0.1,${server().port};user id={{username}};password={{password}};database=tenant`;
    const core = await withDatabase({ connection_url, contained_db: "true" });
    core.startLeaderTasks();
    await core.post("database/roles/reader", {
      creation_statements: "CREATE USER [{{name}}] WITH PASSWORD = '{{password}}'",
    });
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    assert.equal(await whoAmI(server(), data, "tenant"), data.username);
    const role = { db_name: "sql", username: data.username, rotation_period: "1h" };
    assert.equal((await core.post("database/static-roles/same", role)).status, 204);
    const changed = (await core.get("database/static-creds/same")).data;
    assert.equal(await whoAmI(server(), changed, "tenant"), data.username);
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.equal(server().state.users.size, 0);
    await stopped(core);
  });

  for (const revocation_statements of ["", "DROP USER IF EXISTS [{{name}}]"])
    test(`a user without a login is dropped with the statements "${revocation_statements}"`, async () => {
      const role = {
        creation_statements: "CREATE USER [{{name}}] WITH PASSWORD = '{{password}}'",
        revocation_statements,
      };
      await withLease(server(), { role }, async ({ revoke }) => {
        assert.equal(server().state.users.size, 1);
        await revoke();
        assert.equal(server().state.users.size, 0);
      });
    });

  test("own statements of a revocation may be repeated: what counts is whether the login is gone", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    const revocation_statements = "DROP TABLE [x]; DROP LOGIN [{{name}}]";
    await core.post("database/roles/reader", { revocation_statements });
    const { lease_id } = (await core.get("database/creds/reader")).body;
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server().users(), []);
    server().state.users.clear();
    await stopped(core);
  });

  test("the password of the engine's own login changes, and the address is refused where it cannot be kept", async () => {
    server().state.logins.set("keeper", { password: "first", isDisabled: false });
    const core = await withDatabase({ username: "keeper", password: "first" });
    assert.equal((await core.post("database/rotate-root/sql")).status, 204);
    assert.notEqual(server().state.logins.get("keeper")?.password, "first");
    assert.equal((await core.post("database/reset/sql")).status, 204);
    assert.equal((await core.get("database/creds/reader")).status, 200);
    server().state.logins.clear();
    for (const [connection_url, reason] of Object.entries({
      "mssql://localhost": "connection_url: expected sqlserver://",
      "sqlserver://{{username}}:{{password}}@db/EXPRESS":
        "connection_url: use the port of the instance EXPRESS",
      "sqlserver://db?certificate=/etc/ca.pem": "connection_url: certificate is not supported",
      "sqlserver://db?fedauth=ActiveDirectoryMSI": "connection_url: fedauth is not supported",
    })) {
      const { errors } = await core.post("database/config/other", { ...server().config, connection_url });
      assert.equal(errors[0]?.slice(0, reason.length), reason);
    }
  });
});

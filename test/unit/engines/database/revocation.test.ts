// A lease ends only when its credential no longer works.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { withLease } from "#test/databases/database-lease.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER } from "#test/databases/postgresql-core.ts";

const INSERT = "INSERT INTO shop.logins VALUES ('{{name}}')";
const DELETE = "DELETE FROM shop.logins WHERE name = '{{name}}'";
/** Longer than a new account may take to replicate. */
const LATER_SECONDS = 600;

function testStatements(server: () => Mariadb | Postgresql, create: string, drop: string): void {
  const rowsOf = (name: string) => server().query(`SELECT 1 FROM shop.logins WHERE name = '${name}'`);

  test("a credential that is a table row is revoked at once", async () => {
    const role = { creation_statements: INSERT, revocation_statements: DELETE };
    await withLease(server(), { role }, async ({ login, revoke }) => {
      assert.equal(await revoke(), "revoked");
      assert.deepEqual(await rowsOf(login.username), []);
    });
  });

  test("the lease of a row stays if its statements fail", async () => {
    const role = { creation_statements: INSERT, revocation_statements: DELETE.replace("logins", "typo") };
    await withLease(server(), { role }, async ({ core, revoke }) => {
      core.clock.advanceSeconds(LATER_SECONDS);
      assert.match(await revoke(), /revocation_statements: .*typo/);
    });
  });

  for (const [age, outcome] of [
    [0, /may not have replicated/],
    [LATER_SECONDS, /^revoked$/],
  ] as const)
    test(`the other statements run if the account is already gone after ${age} seconds`, async () => {
      const role = { creation_statements: [create, INSERT], revocation_statements: [drop, DELETE] };
      await withLease(server(), { role }, async ({ core, login, revoke }) => {
        await server().query(drop.replace("{{name}}", login.username));
        core.clock.advanceSeconds(age);
        assert.match(await revoke(), outcome);
        assert.deepEqual(await rowsOf(login.username), []);
      });
    });
}

describe("revocation in PostgreSQL", { skip: postgresqlMissing() }, () => {
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start();
    await server.query("CREATE SCHEMA shop; CREATE TABLE shop.logins (name text)");
  });
  after(() => server[Symbol.asyncDispose]());

  testStatements(() => server, READER, 'DROP ROLE "{{name}}"');
});

describe("revocation in MariaDB", { skip: mariadbMissing() }, () => {
  const SUBNET = "CREATE USER '{{name}}'@'127.%' IDENTIFIED BY '{{password}}'";
  const INDIRECT = `EXECUTE IMMEDIATE "${SUBNET}"`;
  let server: Mariadb;
  before(async () => {
    server = await Mariadb.start();
    await server.query("CREATE DATABASE shop");
    await server.query("CREATE TABLE shop.logins (name text)");
    await server.query("GRANT CREATE USER ON *.* TO manager IDENTIFIED BY 'root-pw'");
  });
  after(() => server[Symbol.asyncDispose]());

  testStatements(() => server, SUBNET, "DROP USER '{{name}}'@'127.%'");

  for (const [what, user, creation_statements, revocation_statements] of [
    ["for a subnet", "manager", SUBNET, ""],
    ["for two hosts", "manager", `${SUBNET.replace("127.%", "%")}; ${SUBNET}`, ""],
    ["whose statements fail at another host", "manager", SUBNET, "DROP USER '{{name}}'@'%'"],
    ["whose statements succeed at another host", "manager", SUBNET, "DROP USER IF EXISTS '{{name}}'"],
    ["whose host only the revocation names", "manager", INDIRECT, "DROP USER '{{name}}'@'127.%'"],
    ["whose host only the server lists", "admin", INDIRECT, ""],
  ])
    test(`an account ${what} is dropped, even after the role has changed`, async () => {
      const role = { creation_statements, revocation_statements };
      await withLease(server, { role, user }, async ({ core, login, revoke }) => {
        await server.query("SELECT 1", login);
        await core.post("database/roles/app", { creation_statements: SUBNET.replace("127", "10") });
        assert.equal(await revoke(), "revoked");
        await assert.rejects(server.query("SELECT 1", login), /Access denied/);
      });
    });

  test("the lease stays if the account's host is unknown", async () => {
    const role = { creation_statements: INDIRECT };
    await withLease(server, { role, user: "manager" }, async ({ core, revoke }) => {
      core.clock.advanceSeconds(LATER_SECONDS);
      assert.match(await revoke(), /may exist at another host/);
    });
  });

  test("statements that only lock an account keep it", async () => {
    const role = {
      creation_statements: SUBNET,
      revocation_statements: "ALTER USER '{{name}}'@'127.%' ACCOUNT LOCK",
    };
    await withLease(server, { role, user: "manager" }, async ({ login, revoke }) => {
      assert.equal(await revoke(), "revoked");
      await assert.rejects(server.query("SELECT 1", login), /locked/);
    });
  });
});

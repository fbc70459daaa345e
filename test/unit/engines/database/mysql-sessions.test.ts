// The state of Coffer's sessions in a real MariaDB, and revocations that wait there.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { createConnection } from "mysql2/promise";
import { databaseCore } from "#test/databases/database-core.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { until } from "#test/until.ts";

const CREATE = "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'";

describe("sessions in MariaDB", { skip: mariadbMissing() }, () => {
  let server: Mariadb;
  before(async () => {
    server = await Mariadb.start();
    await server.query("CREATE DATABASE shop");
    await server.query("CREATE TABLE shop.seen (state text)");
    await server.query("GRANT CREATE USER ON *.* TO manager IDENTIFIED BY 'root-pw'");
  });
  after(() => server[Symbol.asyncDispose]());

  const withQuery = (query: string) => ({
    ...server.config,
    connection_url: `${server.config.connection_url}?${query}`,
  });

  test("the system variables of connection_url apply, except where Coffer depends on a setting", async () => {
    const config = withQuery(
      "tls=0&parseTime=true&sql_log_bin=0&time_zone=%27%2B02:00%27&lock_wait_timeout=7&autocommit=0&sql_mode=%27NO_BACKSLASH_ESCAPES%27",
    );
    const state = "CONCAT_WS(' ', @@sql_log_bin + 0, @@time_zone, @@lock_wait_timeout, @@sql_mode = '')";
    const role = { creation_statements: [CREATE, `INSERT INTO shop.seen VALUES (${state})`] };
    await withLease({ port: server.port, config }, { role }, async () => {
      assert.deepEqual(await server.query("SELECT state FROM shop.seen"), [{ state: "0 +02:00 7 1" }]);
    });
  });

  test("a parameter that means nothing to the server gets a warning without its value", async () => {
    const core = await databaseCore(server.origin);
    const { status, warnings } = await core.post("database/config/db", withQuery("useSSL=CANARY"));
    assert.equal(status, 200);
    assert.deepEqual(warnings, [
      "connection_url: useSSL is ignored: the server has no such session variable or value (1193)",
    ]);
  });

  test("a variable that the user may not set is rejected by name", async () => {
    const core = await databaseCore(server.origin);
    const config = { ...withQuery("sql_log_bin=0"), username: "manager" };
    assert.match(
      (await core.post("database/config/db", config)).errors.join(),
      /privilege to set sql_log_bin/,
    );
  });

  test("accounts are locked while their revocations wait for a turn", async () => {
    const gate = await createConnection({
      host: "127.0.0.1",
      port: server.port,
      user: "admin",
      password: "root-pw",
      disableEval: true,
    });
    await gate.query("DO GET_LOCK('gate', 0)");
    const revocation_statements = [
      "DO GET_LOCK('gate', 300), RELEASE_LOCK('gate')",
      "DROP USER '{{name}}'@'%'",
    ];
    const role = { creation_statements: CREATE, revocation_statements };
    await withLease(server, { role, user: "manager" }, async ({ core, login }) => {
      const logins = [login];
      while (logins.length < 12) logins.push((await core.get("database/creds/app")).data);
      await core.post("sys/leases/revoke-prefix/database/creds/app", { sync: false });
      const isLocked = (one: typeof login) =>
        server.query("SELECT 1", one).then(
          () => false,
          (error: Error) => /locked/.test(error.message),
        );
      const areLocked = async () => {
        core.clock.advanceMs(200);
        return (await Promise.all(logins.map(isLocked))).every(Boolean);
      };
      await core.node.turns.during(until("all are locked", areLocked)).finally(() => gate.destroy());
    });
  });

  test("an account with a fixed name is not locked if its statements keep it", async () => {
    const config = { ...server.config, username_template: "shared" };
    const role = { creation_statements: CREATE, revocation_statements: "DO 1" };
    await withLease({ port: server.port, config }, { role }, async ({ login, revoke }) => {
      assert.equal(await revoke(), "revoked");
      await server.query("SELECT 1", login);
    });
  });
});

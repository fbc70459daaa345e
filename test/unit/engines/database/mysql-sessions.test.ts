// The state of Coffer's sessions in a real MariaDB, and revocations that wait there.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { createConnection } from "mysql2/promise";
import { databaseCore } from "#test/databases/database-core.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { skippingPauses } from "#test/databases/skipping-pauses.ts";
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
    const { status, warnings } = await core.post("database/config/db", withQuery("useUnicode=CANARY"));
    assert.equal(status, 200);
    assert.deepEqual(warnings, [
      "connection_url: useUnicode is ignored: the server has no such session variable or value (1193)",
    ]);
  });

  for (const [query, reason] of [
    ["sql_log_bin=0", "sql_log_bin is ignored: the user lacks the privilege to set it (1227)"],
    ["time_zone=zone()", "time_zone is ignored: the server rejects it (1305)"],
  ] as const)
    test(`${query} gets a warning, and accounts are still issued and revoked`, async () => {
      const config = { ...withQuery(query), username: "manager" };
      const role = { creation_statements: CREATE };
      await withLease({ port: server.port, config }, { role }, async ({ core, revoke }) => {
        const { warnings } = await core.post("database/config/db", config);
        assert.deepEqual([warnings, await revoke()], [[`connection_url: ${reason}`], "revoked"]);
      });
    });

  for (const [revocation_statements, isUsable] of [
    ["DO 1", true],
    ["REVOKE INSERT ON shop.* FROM '{{name}}'@'%'", true],
    ["REVOKE ALL PRIVILEGES, GRANT OPTION FROM '{{name}}'@'%'", false],
    ["SET @account = '{{name}}'", false],
  ] as const)
    test(`an account is ${isUsable ? "usable" : "locked"} after ${revocation_statements}`, async () => {
      const creation_statements = [CREATE, "GRANT SELECT, INSERT ON shop.* TO '{{name}}'@'%'"];
      const role = { creation_statements, revocation_statements };
      await withLease(server, { role }, async ({ login, revoke }) => {
        assert.equal(await revoke(), "revoked");
        assert.equal(await server.query("SELECT 1", login).then(Boolean, () => false), isUsable);
      });
    });

  test("a user that may not lock accounts revokes them with a procedure", async () => {
    await server.query(
      "CREATE PROCEDURE shop.run(statement text) SQL SECURITY DEFINER EXECUTE IMMEDIATE statement",
    );
    await server.query("GRANT EXECUTE ON shop.* TO caller IDENTIFIED BY 'root-pw'");
    const role = {
      creation_statements: "CALL shop.run(CONCAT('CREATE USER ', QUOTE('{{name}}')))",
      revocation_statements: "CALL shop.run(CONCAT('DROP USER ', QUOTE('{{name}}')))",
    };
    await withLease(server, { role, user: "caller" }, async ({ login, revoke }) => {
      assert.deepEqual([await revoke(), (await server.users()).includes(login.username)], ["revoked", false]);
    });
  });

  test("a static role that may not use the connection's database gets no wrong password", async () => {
    await server.query("CREATE USER outsider");
    const config = { ...server.config, connection_url: `${server.config.connection_url}shop` };
    await withLease(
      { port: server.port, config },
      { role: { creation_statements: CREATE } },
      async ({ core }) => {
        const role = { db_name: "db", username: "outsider", rotation_period: "1h" };
        await core.post("database/static-roles/outsider", role);
        // After one wrong password, the server blocks the account.
        await server.query("SET GLOBAL max_password_errors = 1");
        try {
          assert.equal((await core.post("database/rotate-role/outsider")).status, 204);
          await server.query("SELECT 1", (await core.get("database/static-creds/outsider")).data);
        } finally {
          await server.query("SET GLOBAL max_password_errors = DEFAULT");
        }
      },
    );
  });

  for (const [username, user, rotation_statements] of [
    ["twin1", "manager", ""],
    ["twin2", "manager", "ALTER USER 'twin2'@'%' IDENTIFIED BY '{{password}}'"],
    ["twin3", "admin", `EXECUTE IMMEDIATE "ALTER USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'"`],
  ] as const)
    test(`a static role serves the password of the account that changes with "${rotation_statements}"`, async () => {
      for (const host of ["%", "127.0.0.1"])
        await server.query(`CREATE USER ${username}@'${host}' IDENTIFIED BY 'known'`);
      await withLease(server, { role: { creation_statements: CREATE }, user }, async ({ core }) => {
        const role = { db_name: "db", username, rotation_period: "1h", rotation_statements };
        await core.post("database/static-roles/twin", {
          ...role,
          password: "known",
          skip_import_rotation: true,
        });
        assert.equal((await skippingPauses(core, core.post("database/rotate-role/twin"))).status, 204);
        await server.query(`DROP USER ${username}@'127.0.0.1'`);
        await server.query("SELECT 1", (await core.get("database/static-creds/twin")).data);
      });
    });

  for (const [user, root_rotation_statements, status] of [
    ["lagging", "", 200],
    ["ineffective", "DO 1", 409],
  ] as const)
    test(`rotate-root returns ${status} behind a replica with the statements "${root_rotation_statements}"`, async () => {
      const grant = (account: string) =>
        server.query(`GRANT ALL ON *.* TO ${account} IDENTIFIED BY 'root-pw'`);
      await grant(user);
      const config = { ...server.config, root_rotation_statements };
      const role = { creation_statements: CREATE };
      await withLease({ port: server.port, config }, { role, user }, async ({ core }) => {
        await core.node.turns.during(core.stopLeaderTasks());
        // The open session changes one account, and new ones find the old password on a read-only server.
        await grant(`${user}@'127.0.0.1'`);
        await server.query("SET GLOBAL read_only = 1");
        const rotation = await skippingPauses(core, core.post("database/rotate-root/db"));
        await server.query("SET GLOBAL read_only = 0");
        assert.equal(rotation.status, status);
        assert.match(JSON.stringify(rotation.body), /Coffer keeps both passwords/);
        assert.deepEqual((await core.get("database/creds/app")).errors, []);
        await server.query(`DROP USER ${user}@'127.0.0.1'`);
        await core.post("database/reset/db");
        assert.deepEqual((await core.get("database/creds/app")).errors, []);
      });
    });

  test("an administrator that exists only at a specific host rotates its password", async () => {
    await server.query("GRANT ALL ON *.* TO nearby@'127.0.0.1' IDENTIFIED BY 'root-pw'");
    await withLease(server, { role: { creation_statements: CREATE }, user: "nearby" }, async ({ core }) => {
      assert.equal((await core.post("database/rotate-root/db")).status, 204);
      await assert.rejects(server.query("SELECT 1", { username: "nearby", password: "root-pw" }));
    });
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

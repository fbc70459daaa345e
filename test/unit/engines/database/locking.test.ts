// Which accounts a revocation locks, and that a lock breaks neither a later lease nor a replica.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { withLease } from "#test/databases/database-lease.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";

type Server = Mariadb | Postgresql;
type Login = { username: string; password: string };

const FAILING = "CALL shop.missing('{{name}}')";

const logsIn = (server: Server, login: Login): Promise<boolean> =>
  server.query("SELECT 1", login).then(Boolean, () => false);

const named = ({ port, config }: Server, username_template: string) => ({
  port,
  config: { ...config, username_template },
});

type Statements = {
  /** Creates the account if necessary, and sets its password. */
  readonly creation_statements: string;
  /** Removes its access, but not the account. */
  readonly revocation_statements: string;
};

function testLocks(server: () => Server, permanent: Statements): void {
  for (const template of [
    "v_{{.DisplayName}}_readonly",
    '{{printf "v_truncated%s" (random 8) | truncate 11}}',
  ])
    test(`the second lease of ${template} works`, async () => {
      await withLease(named(server(), template), { role: permanent }, async ({ core, revoke }) => {
        assert.equal(await revoke(), "revoked");
        assert.ok(await logsIn(server(), (await core.get("database/creds/app")).data));
      });
    });

  for (const [name, statement] of [
    ["logged", "INSERT INTO shop.events VALUES ('{{name}}', 'disable')"],
    ["helped", 'DROP USER IF EXISTS "{{name}}-helper"'],
  ] as const)
    test(`the second lease of a permanent account works after ${statement}`, async () => {
      await server().query("CREATE TABLE IF NOT EXISTS shop.events (account text, event text)");
      const role = { ...permanent, revocation_statements: statement };
      await withLease(named(server(), name), { role }, async ({ core, revoke }) => {
        assert.equal(await revoke(), "revoked");
        assert.ok(await logsIn(server(), (await core.get("database/creds/app")).data));
      });
    });

  test("a permanent account works again after its statements have failed", async () => {
    const role = { ...permanent, revocation_statements: FAILING };
    await withLease(named(server(), "v_failing_readonly"), { role }, async ({ core, revoke }) => {
      assert.match(await revoke(), /missing/);
      await core.post("database/roles/app", permanent);
      assert.equal(await revoke(), "revoked");
      assert.ok(await logsIn(server(), (await core.get("database/creds/app")).data));
    });
  });

  for (const lock_on_revocation of ["auto", "never"])
    test(`a permanent account that keeps its privileges, with lock_on_revocation=${lock_on_revocation}`, async () => {
      const name = `lasting_${lock_on_revocation}`;
      const keeping = { ...permanent, revocation_statements: "SELECT '{{name}}'" };
      await withLease(named(server(), name), { role: keeping }, async ({ core, login, revoke }) => {
        assert.equal(await revoke(), "revoked");
        // A lease that sets no password, so that only a lock can deny the login.
        const role = { creation_statements: "SELECT '{{name}}'", revocation_statements: FAILING };
        await core.post("database/roles/app", { ...role, lock_on_revocation });
        const { lease_id } = (await core.get("database/creds/app")).body;
        for (let attempt = 1; attempt <= 6; attempt++) {
          assert.ok(await logsIn(server(), login), `before attempt ${attempt}`);
          await core.post("sys/leases/revoke", { lease_id });
        }
        assert.equal(await logsIn(server(), login), lock_on_revocation === "never");
      });
    });

  test("a fixed name is locked if its statements fail before the drop, also after its role is deleted", async () => {
    const role = { ...permanent, revocation_statements: `${FAILING}; DROP USER "{{name}}"` };
    await withLease(named(server(), "dropped"), { role }, async ({ core, login, revoke }) => {
      await core.delete("database/roles/app");
      assert.match(await revoke(), /the account is locked$/);
      assert.equal(await logsIn(server(), login), false);
    });
  });

  for (const [template, lock_on_revocation, isLocked] of [
    ["{{.DisplayName | truncate 8}}-{{random 12}}", "", true],
    ["u{{uuid | truncate 18}}", "auto", true],
    ["n{{random 12}}", "never", false],
    ["always", "always", true],
  ] as const)
    test(`${template} is ${isLocked ? "locked" : "usable"} after a failure with lock_on_revocation=${lock_on_revocation}`, async () => {
      const role = { ...permanent, revocation_statements: FAILING, lock_on_revocation };
      await withLease(named(server(), template), { role }, async ({ core, login, revoke }) => {
        // The lease has recorded what the template and the role were.
        await core.post("database/config/db", { username_template: "fixed" });
        await core.delete("database/roles/app");
        assert.equal(/the account is locked/.test(await revoke()), isLocked);
        assert.equal(await logsIn(server(), login), !isLocked);
      });
    });
}

describe("locks in PostgreSQL", { skip: postgresqlMissing() }, () => {
  const permanent = {
    creation_statements: `DO $$ BEGIN CREATE ROLE "{{name}}" LOGIN; EXCEPTION WHEN duplicate_object THEN END $$;
      ALTER ROLE "{{name}}" PASSWORD '{{password}}'`,
    revocation_statements: 'ALTER ROLE "{{name}}" PASSWORD NULL',
  };
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start();
    await server.query("CREATE SCHEMA shop");
  });
  after(() => server[Symbol.asyncDispose]());

  testLocks(() => server, permanent);

  test("a permanent account loses only its password, also after its role is deleted", async () => {
    const role = { ...permanent, revocation_statements: FAILING };
    await withLease(named(server, "kept"), { role }, async ({ core, login, revoke }) => {
      await core.delete("database/roles/app");
      assert.match(await revoke(), /the account's password is removed$/);
      assert.equal(await logsIn(server, login), false);
      await server.query("ALTER ROLE kept PASSWORD 'later'");
      assert.ok(await logsIn(server, { username: "kept", password: "later" }));
    });
  });

  test("a permanent account loses its password if its statements are in base64", async () => {
    const role = { creation_statements: btoa(permanent.creation_statements), revocation_statements: FAILING };
    await withLease(named(server, "encoded"), { role }, async ({ login, revoke }) => {
      assert.match(await revoke(), /the account's password is removed$/);
      assert.equal(await logsIn(server, login), false);
    });
  });

  test("an account that each lease has to create is locked after a failure, also without a password", async () => {
    const role = { creation_statements: 'CREATE ROLE "{{name}}" LOGIN', revocation_statements: FAILING };
    await withLease(named(server, "created"), { role }, async ({ core, revoke }) => {
      await server.query("ALTER ROLE created PASSWORD 'own'");
      await core.delete("database/roles/app");
      assert.match(await revoke(), /the account is locked$/);
      assert.equal(await logsIn(server, { username: "created", password: "own" }), false);
    });
  });

  test("a deleted role that only grants leaves the owner's password", async () => {
    await server.query("CREATE ROLE guest LOGIN PASSWORD 'own'");
    const role = {
      creation_statements: 'GRANT USAGE ON SCHEMA shop TO "{{name}}"',
      revocation_statements: FAILING,
    };
    await withLease(named(server, "guest"), { role }, async ({ core, revoke }) => {
      await core.delete("database/roles/app");
      assert.match(await revoke(), /missing/);
      assert.ok(await logsIn(server, { username: "guest", password: "own" }));
    });
  });

  test("a custom random name is locked while its REVOKE ALL waits", async () => {
    // Another session's advisory lock stands in for a migration.
    const revocation_statements =
      'SELECT pg_advisory_xact_lock(7); REVOKE ALL ON SCHEMA shop FROM "{{name}}"';
    const role = { ...permanent, revocation_statements };
    await withLease(named(server, "c{{random 12}}"), { role }, async ({ login, revoke }) => {
      const locks = "FROM pg_locks WHERE locktype = 'advisory' AND granted";
      const migration = server.query("SELECT pg_advisory_lock(7), pg_sleep(60)").catch(() => undefined);
      await until("the migration's lock", async () => (await server.query(`SELECT 1 ${locks}`))[0]);
      const revoked = revoke();
      try {
        await until("the account's lock", async () => !(await logsIn(server, login)), 10_000);
      } finally {
        await server.query(`SELECT pg_terminate_backend(pid) ${locks}`);
        await Promise.all([migration, revoked]);
      }
    });
  });

  test("an account with its own password is locked if it cannot be dropped", async () => {
    const role = { creation_statements: 'CREATE ROLE "{{name}}" LOGIN' };
    await withLease(named(server, "owner"), { role }, async ({ core, revoke }) => {
      await server.query(
        "ALTER ROLE owner PASSWORD 'own'; CREATE TABLE owned (); ALTER TABLE owned OWNER TO owner",
      );
      assert.match(await revoke(), /the account is locked$/);
      assert.equal(await logsIn(server, { username: "owner", password: "own" }), false);
      const { errors } = await core.post("database/roles/app", { lock_on_revocation: "true" });
      assert.deepEqual(errors, ['lock_on_revocation: expected "auto", "always" or "never"']);
    });
  });
});

describe("locks in MariaDB", { skip: mariadbMissing() }, () => {
  const CREATE = "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'";
  let server: Mariadb;
  before(async () => {
    server = await Mariadb.start("--log-bin=changes", "--server-id=1");
    await server.query("CREATE DATABASE shop");
  });
  after(() => server[Symbol.asyncDispose]());

  testLocks(() => server, {
    creation_statements: `CREATE USER IF NOT EXISTS '{{name}}'@'%';
      ALTER USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'`,
    revocation_statements: "REVOKE ALL PRIVILEGES, GRANT OPTION FROM '{{name}}'@'%'",
  });

  const logged = async (name: string): Promise<string[]> =>
    (await server.query("SHOW BINLOG EVENTS"))
      .map(({ Info }) => String(Info))
      .filter((one) => one.includes(name));

  test("a role that skips the binary log writes no lock to it", async () => {
    const role = {
      creation_statements: `SET sql_log_bin = 0; ${CREATE}`,
      revocation_statements: "SET sql_log_bin = 0; DROP USER '{{name}}'@'%'",
    };
    await withLease(server, { role }, async ({ core, login, revoke }) => {
      await core.post("database/reset/db");
      assert.deepEqual([await revoke(), await logged(login.username)], ["revoked", []]);
    });
  });

  test("a replica that lacks the account can apply its lock", async () => {
    await server.query(
      "CREATE PROCEDURE shop.unlogged(statement text) BEGIN SET sql_log_bin = 0; EXECUTE IMMEDIATE statement; END",
    );
    const role = {
      creation_statements: `SET sql_log_bin = 0; ${CREATE}`,
      revocation_statements: "CALL shop.unlogged(CONCAT('DROP USER ', QUOTE('{{name}}')))",
    };
    await withLease(server, { role }, async ({ core, login, revoke }) => {
      await core.post("database/reset/db");
      assert.equal(await revoke(), "revoked");
      const [lock = ""] = await logged(login.username);
      assert.match(lock, /ACCOUNT LOCK/);
      // This server no longer has the account either.
      await server.query(lock);
    });
  });
});

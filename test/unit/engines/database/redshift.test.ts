// Accounts of Redshift on a real PostgreSQL, whose protocol it speaks, with a view where Redshift lists its sessions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { withLease } from "#test/databases/database-lease.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { runDatabaseContract } from "../../../conformance/database-contract.ts";

const SESSIONS =
  "CREATE VIEW stv_sessions AS SELECT pid AS process, usename::text AS user_name FROM pg_stat_activity";

runDatabaseContract("Redshift", {
  missing: postgresqlMissing(),
  start: async () => {
    const server = await Postgresql.start();
    await server.query(SESSIONS);
    const config = { ...server.config, plugin_name: "redshift-database-plugin" };
    return Object.defineProperty(server, "config", { value: config });
  },
  creation: [
    `CREATE USER "{{name}}" WITH PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'; GRANT SELECT ON ALL TABLES IN SCHEMA public TO "{{name}}"`,
  ],
  takes: (name) => !name.includes("\\"),
  whoAmI: async (server, login) =>
    (await (server as Postgresql).query("SELECT current_user AS name", login))[0]?.name,
  secure: ({ config }, tls_ca) => ({
    connection_url: `${config.connection_url}?sslmode=verify-full`,
    tls_ca,
  }),
});

for (const hasViews of [true, false])
  test(`without the STV tables, a user is dropped ${hasViews ? "with" : "also without"} the SYS views`, {
    skip: postgresqlMissing(),
  }, async () => {
    await using server = await Postgresql.start();
    // A sequence records that the view was read.
    await server.query("CREATE SEQUENCE reads");
    if (hasViews)
      await server.query(
        "CREATE VIEW sys_session_history AS SELECT 0 AS session_id, usesysid AS user_id, 'active' AS status " +
          "FROM pg_user WHERE nextval('reads') > 0",
      );
    const config = { ...server.config, plugin_name: "redshift-database-plugin" };
    Object.defineProperty(server, "config", { value: config });
    const role = { creation_statements: `CREATE USER "{{name}}" WITH PASSWORD '{{password}}'` };
    await withLease(server, { role }, async ({ revoke }) => {
      assert.equal(await revoke(), "revoked");
      assert.deepEqual(await server.users(), []);
      assert.equal((await server.query("SELECT is_called FROM reads"))[0]?.is_called, hasViews);
    });
  });

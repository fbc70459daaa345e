// Accounts of Redshift on a real PostgreSQL, whose protocol it speaks, with a view where Redshift lists its sessions.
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

// PostgreSQL, MySQL and Redis keep the contract of databases.
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { RedisServer, redisMissing } from "#test/databases/redis.ts";
import { type Kind, runDatabaseContract } from "../../../conformance/database-contract.ts";

const KINDS: Readonly<Record<string, Kind>> = {
  PostgreSQL: {
    missing: postgresqlMissing(),
    start: () => Postgresql.start(),
    creation: [
      `CREATE ROLE "{{name}}" WITH LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'; GRANT SELECT ON ALL TABLES IN SCHEMA pg_catalog TO "{{name}}"`,
    ],
    cutShort: {
      creation: [
        `CREATE ROLE "{{name}}"; CREATE DATABASE "{{name}}" OWNER "{{name}}"; GRANT nobody TO "{{name}}"`,
      ],
      rollback: [`DROP DATABASE "{{name}}"; DROP ROLE "{{name}}"`],
    },
    whoAmI: async (server, login) =>
      (await (server as Postgresql).query("SELECT current_user AS name", login))[0]?.name,
    createManager: (server) =>
      (server as Postgresql).query(
        "CREATE ROLE manager LOGIN CREATEROLE PASSWORD 'root-pw'; GRANT SELECT ON ALL TABLES IN SCHEMA pg_catalog TO manager WITH GRANT OPTION",
      ),
    crowd: (server) =>
      (server as Postgresql).query("CREATE ROLE crowded LOGIN CONNECTION LIMIT 0 PASSWORD 'root-pw'"),
    watchOnly: (server) =>
      (server as Postgresql).query(
        "CREATE ROLE watcher LOGIN CREATEROLE PASSWORD 'root-pw'; ALTER ROLE watcher SET default_transaction_read_only = on",
      ),
    secure: ({ config }, tls_ca) => ({
      connection_url: `${config.connection_url}?sslmode=verify-full`,
      tls_ca,
    }),
  },
  MariaDB: {
    missing: mariadbMissing(),
    start: () => Mariadb.start(),
    creation: [
      "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'; GRANT SELECT ON shop.* TO '{{name}}'@'%'",
    ],
    cutShort: {
      creation: ["CREATE USER '{{name}}'@'%'; GRANT nobody TO '{{name}}'@'%'"],
      rollback: ["DROP USER '{{name}}'@'%'"],
    },
    whoAmI: async (server, login) =>
      String((await (server as Mariadb).query("SELECT USER() AS name", login))[0]?.name).replace(
        /@[^@]*$/,
        "",
      ),
    async createManager(server) {
      await (server as Mariadb).query("GRANT CREATE USER ON *.* TO manager IDENTIFIED BY 'root-pw'");
      await (server as Mariadb).query("GRANT SELECT ON shop.* TO manager WITH GRANT OPTION");
    },
    async crowd(server) {
      const mariadb = server as Mariadb;
      const limits = "MAX_QUERIES_PER_HOUR 1";
      await mariadb.query(`CREATE USER crowded@'%' IDENTIFIED BY 'root-pw' WITH ${limits}`);
      await mariadb.query("SELECT 1", { username: "crowded", password: "root-pw" });
    },
    async blind(server) {
      const mariadb = server as Mariadb;
      await mariadb.query("GRANT CREATE USER ON *.* TO blind@'%' IDENTIFIED BY 'root-pw'");
    },
    async watchOnly(server) {
      const mariadb = server as Mariadb;
      await mariadb.query("GRANT CREATE USER ON *.* TO watcher@'%' IDENTIFIED BY 'root-pw'");
      await mariadb.query("SET GLOBAL read_only = 1");
    },
    secure: ({ config }, tls_ca) => ({ connection_url: `${config.connection_url}?tls=true`, tls_ca }),
  },
  Redis: {
    missing: redisMissing(),
    start: () => RedisServer.start(),
    creation: ['["~app:*", "+@read", "+acl|whoami"]'],
    // The server has no file for its accounts.
    cutShort: { creation: [], rollback: ["DEL app:{{name}}"], details: { persistence_mode: "ACLFILE" } },
    createManager: (server) =>
      (server as RedisServer).call(["ACL", "SETUSER", "manager", "ON", ">root-pw", "+acl"]),
    takes: (name) => !name.includes(" "),
    whoAmI: (server, login) => (server as RedisServer).call(["ACL", "WHOAMI"], login),
    secure: (server, ca_cert) => ({ tls: true, port: (server as RedisServer).tlsPort, ca_cert }),
  },
};

for (const [name, kind] of Object.entries(KINDS)) runDatabaseContract(name, kind);

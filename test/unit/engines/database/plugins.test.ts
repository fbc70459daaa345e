// PostgreSQL, MariaDB, MySQL and Redis keep the contract of databases.
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Mysql, mysqlMissing } from "#test/databases/mysql.ts";
import type { MysqlFamily } from "#test/databases/mysql-family.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { RedisServer, redisMissing } from "#test/databases/redis.ts";
import { type Kind, runDatabaseContract, type Server } from "../../../conformance/database-contract.ts";

async function run(server: Server, ...statements: readonly string[]): Promise<void> {
  for (const statement of statements) await (server as MysqlFamily).query(statement);
}

const createUser = (account: string): string => `CREATE USER ${account} IDENTIFIED BY 'root-pw'`;
const createAdministrator = (server: Server, account: string): Promise<void> =>
  run(server, createUser(account), `GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`);

const MYSQL_FAMILY: Omit<Kind, "missing" | "start"> = {
  creation: [
    "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'; GRANT SELECT ON shop.* TO '{{name}}'@'%'",
  ],
  cutShort: {
    creation: ["CREATE USER '{{name}}'@'%'; GRANT nobody TO '{{name}}'@'%'"],
    rollback: ["DROP USER '{{name}}'@'%'"],
  },
  statements: { withoutEffect: "SELECT 1", failing: "CALL mysql.no_such_procedure('{{name}}')" },
  whoAmI: async (server, login) =>
    String((await (server as MysqlFamily).query("SELECT USER() AS name", login))[0]?.name).replace(
      /@[^@]*$/,
      "",
    ),
  createRoot: (server, name) => createAdministrator(server, name),
  shadowRoot: (server, name) => createAdministrator(server, `${name}@'127.0.0.1'`),
  createManager: (server) =>
    run(
      server,
      createUser("manager"),
      "GRANT CREATE USER ON *.* TO manager",
      "GRANT SELECT ON shop.* TO manager WITH GRANT OPTION",
    ),
  async crowd(server) {
    await run(server, `${createUser("crowded")} WITH MAX_CONNECTIONS_PER_HOUR 1`);
    await (server as MysqlFamily).query("SELECT 1", { username: "crowded", password: "root-pw" });
  },
  blind: (server) => run(server, createUser("blind"), "GRANT CREATE USER ON *.* TO blind"),
  watchOnly: (server) =>
    run(server, createUser("watcher"), "GRANT CREATE USER ON *.* TO watcher", "SET GLOBAL read_only = 1"),
  endWatch: (server) => run(server, "SET GLOBAL read_only = 0"),
  secure: ({ config }, tls_ca) => ({ connection_url: `${config.connection_url}?tls=true`, tls_ca }),
};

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
    createRoot: (server, name) =>
      (server as Postgresql).query(`CREATE ROLE ${name} SUPERUSER LOGIN PASSWORD 'root-pw'`),
    statements: { withoutEffect: "SELECT 1", failing: "CALL no_such_procedure('{{name}}')" },
    undroppable: {
      creation: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' IN ROLE migrations`],
      prepare: (server) =>
        (server as Postgresql).query("CREATE ROLE migrations; GRANT ALL ON SCHEMA public TO migrations"),
      entrench: (server, login) => (server as Postgresql).query("CREATE TABLE owned ()", login),
    },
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
  MariaDB: { ...MYSQL_FAMILY, missing: mariadbMissing(), start: () => Mariadb.start() },
  MySQL: {
    ...MYSQL_FAMILY,
    missing: mysqlMissing(),
    start: () => Mysql.start(),
    undroppable: {
      creation: ["CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}' DEFAULT ROLE migrations"],
      // The administrator may drop a definer.
      user: "migrator",
      prepare: (server) =>
        run(
          server,
          "CREATE DATABASE app",
          "CREATE ROLE migrations",
          "GRANT ALL ON app.* TO migrations",
          createUser("migrator"),
          "GRANT CREATE USER ON *.* TO migrator",
          "GRANT migrations TO migrator WITH ADMIN OPTION",
        ),
      entrench: (server, login) => (server as Mysql).query("CREATE VIEW app.answer AS SELECT 42", login),
      rolesOf: (server, { username }) =>
        (server as Mysql).query(`SELECT from_user FROM mysql.role_edges WHERE to_user = '${username}'`),
    },
  },
  Redis: {
    missing: redisMissing(),
    start: () => RedisServer.start(),
    creation: ['["~app:*", "+@read", "+acl|whoami"]'],
    // The server has no file for its accounts.
    cutShort: { creation: [], rollback: ["DEL app:{{name}}"], details: { persistence_mode: "ACLFILE" } },
    createManager: (server) =>
      (server as RedisServer).call(["ACL", "SETUSER", "manager", "ON", ">root-pw", "+acl"]),
    createRoot: (server, name) =>
      (server as RedisServer).call(["ACL", "SETUSER", name, "ON", ">root-pw", "+acl"]),
    takes: (name) => !name.includes(" "),
    whoAmI: (server, login) => (server as RedisServer).call(["ACL", "WHOAMI"], login),
    secure: (server, ca_cert) => ({ tls: true, port: (server as RedisServer).tlsPort, ca_cert }),
  },
};

for (const [name, kind] of Object.entries(KINDS)) runDatabaseContract(name, kind);

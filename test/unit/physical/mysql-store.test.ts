import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { MysqlStore, type MysqlStoreOptions } from "#physical/mysql/mysql-store.ts";
import { LossyProxy } from "#test/databases/lossy-proxy.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Mysql, mysqlMissing } from "#test/databases/mysql.ts";
import type { MysqlFamily } from "#test/databases/mysql-family.ts";
import { until } from "#test/until.ts";
import {
  killAndStart,
  requireNewAuthority,
  runStoreContract,
} from "../../conformance/shared-store-contract.ts";

const VALUE = new Uint8Array([1]);
const LOG = { after: "log/", before: "log/~" };

/** Its account has only the rights to one database, so `init_connect` applies to it. */
function storeIn(
  { port }: Pick<MysqlFamily, "port">,
  more: Partial<MysqlStoreOptions> = {},
): Promise<MysqlStore> {
  const login = { username: "coffer", password: "pw", database: "vault", table: "vault" };
  const server = { host: "127.0.0.1", port };
  return MysqlStore.open({ server, ...login, tlsCaFile: undefined, maxConnections: 4, ...more });
}

async function withAccount<Server extends MysqlFamily>(server: Server): Promise<Server> {
  await server.query("CREATE USER coffer@'%' IDENTIFIED BY 'pw'");
  await server.query("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON vault.* TO coffer@'%'");
  return server;
}

/** @param values SQL literals by variable */
function globals(values: Readonly<Record<string, string | number>>) {
  return async (server: MysqlFamily) => {
    const names = Object.keys(values);
    const [before] = await server.query(`SELECT ${names.map((name) => `@@GLOBAL.${name} AS ${name}`)}`);
    const set = (literalOf: (name: string) => unknown) =>
      server.query(`SET ${names.map((name) => `GLOBAL ${name} = ${literalOf(name)}`)}`);
    await set((name) => values[name]);
    // The driver rounds the largest limits.
    return () => set((name) => (before?.[name] > 2 ** 53 ? "DEFAULT" : JSON.stringify(before?.[name])));
  };
}

/** @param own the variables whose names or values differ between MySQL and MariaDB */
function defaultsOf(own: { isolation: string; timeout: Record<string, number>; mode: string }) {
  return {
    "autocommit off": globals({ autocommit: 0, completion_type: "'CHAIN'" }),
    "a transaction that init_connect begins": globals({ init_connect: "'START TRANSACTION'" }),
    "serializable transactions": globals({ [own.isolation]: "'SERIALIZABLE'" }),
    "dirty reads and another SQL mode": globals({
      [own.isolation]: "'READ-UNCOMMITTED'",
      sql_mode: own.mode,
    }),
    "committed reads and other character sets": globals({
      [own.isolation]: "'READ-COMMITTED'",
      character_set_server: "'gbk'",
      init_connect:
        "'SET character_set_client = sjis, character_set_connection = latin1, character_set_results = gbk'",
    }),
    "short timeouts and row limits": globals({
      ...own.timeout,
      sql_select_limit: 0,
      sql_safe_updates: 1,
      max_join_size: 1,
    }),
  };
}

const common = {
  portOf: ({ port }: MysqlFamily) => port,
  restart: killAndStart,
  async open(server: MysqlFamily, table: string, port: number): Promise<MysqlStore> {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-ca-"));
    const tlsCaFile = join(folder.path, "ca.pem");
    writeFileSync(tlsCaFile, server.caPem);
    return await storeIn({ port }, { table, tlsCaFile });
  },
};

function commonTests(server: () => MysqlFamily): void {
  /** @param columns of a table that exists before */
  async function opened(t: TestContext, table: string, columns?: string): Promise<MysqlStore> {
    if (columns) await server().query(`CREATE TABLE vault.${table} ${columns}`);
    const store = await storeIn(server(), { table });
    t.after(() => store.close());
    return store;
  }

  test("an account that may make no table is told the statements", async () => {
    await server().query("CREATE USER small@'%' IDENTIFIED BY 'pw'");
    await assert.rejects(
      storeIn(server(), { username: "small" }),
      /table vault.vault does not exist or is not accessible, and this account may not create it. Run: CREATE DATABASE .*CREATE TABLE/,
    );
    await assert.rejects(storeIn(server(), { password: "wrong" }), /Access denied for user 'coffer'/);
  });

  test("settings that lose commits are durability risks, which an account without privileges sees", async (t) => {
    const store = await opened(t, "risks");
    t.after(await globals({ innodb_flush_log_at_trx_commit: 1, sync_binlog: 1 })(server()));
    assert.deepEqual(await store.durabilityRisks(), []);
    await server().query("SET GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL sync_binlog = 0");
    await server().query("ALTER TABLE vault.risks ENGINE = MyISAM");
    assert.deepEqual(await store.durabilityRisks(), [
      "innodb_flush_log_at_trx_commit is 0: set it to 1",
      "sync_binlog is 0: set it to 1",
      "the table's engine is MyISAM: run ALTER TABLE vault.risks ENGINE = InnoDB",
    ]);
    assert.equal(await store.create("log/01", VALUE), true);
  });

  test("a new table has transactions, whatever the default engine", async (t) => {
    t.after(await globals({ default_storage_engine: "'MyISAM'" })(server()));
    await opened(t, "engine");
    assert.match(JSON.stringify(await server().query("SHOW CREATE TABLE vault.engine")), /ENGINE=InnoDB/);
  });

  test("a value is never truncated, even if the server's mode is not strict", async (t) => {
    t.after(await globals({ sql_mode: "''" })(server()));
    const store = await opened(t, "small", "(vault_key VARBINARY(512) PRIMARY KEY, vault_value BLOB)");
    await assert.rejects(store.put("log/01", new Uint8Array(70_000)), /too long/);
  });

  test("a table with a text key and a column without a default works", async (t) => {
    t.after(await globals({ sql_mode: "''" })(server()));
    const key = "vault_key VARCHAR(512) COLLATE utf8mb4_unicode_ci PRIMARY KEY";
    const store = await opened(t, "own", `(${key}, vault_value MEDIUMBLOB, owner INT NOT NULL)`);
    await store.put("log/0a", VALUE);
    assert.equal((await store.list(LOG, 9)).length, 1);
  });

  test("a connection that the server closes while it is idle is not used again", async (t) => {
    t.after(await globals({ wait_timeout: 1 })(server()));
    const store = await opened(t, "idle");
    const sessions = "SELECT id FROM information_schema.processlist WHERE user = 'coffer'";
    await until("it is closed", async () => (await server().query(sessions)).length === 0);
    assert.equal(await store.create("log/01", VALUE), true);
  });

  test("a connection that is lost during a statement is reported as lost, so that a start retries", async (t) => {
    using proxy = await LossyProxy.to(server().port);
    const store = await storeIn(proxy, { table: "lost" });
    t.after(() => store.close());
    proxy.loseResponseTo("log/01");
    await assert.rejects(store.get("log/01"), { code: "PROTOCOL_CONNECTION_LOST" });
  });

  test("a new authority of the server is trusted without a restart", () =>
    requireNewAuthority(server(), (tlsCaFile) => storeIn(server(), { table: "renewed", tlsCaFile })));
}

runStoreContract<Mysql>({
  ...common,
  name: "MySQL",
  skip: mysqlMissing(),
  start: async () => withAccount(await Mysql.start()),
  defaults: defaultsOf({
    isolation: "transaction_isolation",
    timeout: { max_execution_time: 1 },
    mode: "'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'",
  }),
  more: commonTests,
});

runStoreContract<Mariadb>({
  ...common,
  name: "MariaDB",
  skip: mariadbMissing(),
  start: async () => withAccount(await Mariadb.start("--log-bin=binary")),
  defaults: defaultsOf({
    isolation: "tx_isolation",
    // Unlike MySQL's, it also applies to the statements that set up a session.
    timeout: { max_statement_time: 0.5 },
    mode: "'ORACLE,NO_BACKSLASH_ESCAPES,EMPTY_STRING_IS_NULL'",
  }),
  more: (server) => {
    commonTests(server);

    test("an account with ed25519 logs in", async () => {
      await server().query("INSTALL SONAME 'auth_ed25519'");
      await server().query("CREATE USER eda@'%' IDENTIFIED VIA ed25519 USING PASSWORD('pw')");
      await server().query("GRANT ALL ON vault.* TO eda@'%'");
      await (await storeIn(server(), { username: "eda", table: "signed" })).close();
    });
  },
});

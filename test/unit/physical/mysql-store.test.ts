import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { MysqlStore, type MysqlStoreOptions } from "#physical/mysql/mysql-store.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { requireNewAuthority, runStoreContract } from "../../conformance/shared-store-contract.ts";

function storeIn(server: Mariadb, more: Partial<MysqlStoreOptions> = {}): Promise<MysqlStore> {
  const login = { username: "admin", password: "root-pw", database: "vault", table: "vault" };
  const at = { host: "127.0.0.1", port: server.port };
  return MysqlStore.open({ server: at, ...login, tlsCaFile: undefined, maxConnections: 4, ...more });
}

runStoreContract({
  name: "MariaDB",
  skip: mariadbMissing(),
  start: () => Mariadb.start(),
  open: async (server, table) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-ca-"));
    const tlsCaFile = join(folder, "ca.pem");
    writeFileSync(tlsCaFile, server.caPem);
    try {
      return await storeIn(server, { table, tlsCaFile });
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
  more: (server) => {
    test("an account that may make no table is told the statements", async () => {
      await server().query("CREATE USER small@'%' IDENTIFIED BY 'pw'");
      await assert.rejects(
        storeIn(server(), { username: "small", password: "pw" }),
        /table vault.vault does not exist or is not accessible, and this account may not create it. Run: CREATE DATABASE .*CREATE TABLE/,
      );
      await assert.rejects(storeIn(server(), { password: "wrong" }), /Access denied for user 'admin'/);
    });

    test("an account with ed25519 logs in", async () => {
      await server().query("INSTALL SONAME 'auth_ed25519'");
      await server().query("CREATE USER eda@'%' IDENTIFIED VIA ed25519 USING PASSWORD('pw')");
      await server().query("GRANT ALL ON vault.* TO eda@'%'");
      await (await storeIn(server(), { username: "eda", password: "pw", table: "signed" })).close();
    });

    test("a new authority of the server is trusted without a restart", () =>
      requireNewAuthority(server(), (tlsCaFile) => storeIn(server(), { table: "renewed", tlsCaFile })));
  },
});

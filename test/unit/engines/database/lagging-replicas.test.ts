// Databases whose replicas lag: an address that leads to one of them, and proxies that send questions there and changes to the
// primary. An account that a replica does not know yet is no account that is gone.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { Connection } from "mysql2/promise";
import { createConnection } from "mysql2/promise";
import { Client } from "pg";
import { MysqlSession } from "#engines/database/plugins/mysql/mysql-session.ts";
import type { Session } from "#engines/database/plugins/plugin.ts";
import { PostgresqlSession } from "#engines/database/plugins/postgresql/postgresql-session.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { databaseCore } from "#test/databases/database-core.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER } from "#test/databases/postgresql-core.ts";
import { until } from "#test/until.ts";

type Server = Mariadb | Postgresql;

interface Product {
  readonly creation: string;
  /** Refused when there is no such account. */
  readonly removal: string;
  start(): Promise<readonly [primary: Server, replica: Server]>;
  /** Behind a proxy that tells questions from changes. */
  split(primary: Server, replica: Server): Promise<{ session: Session; close(): Promise<void> }>;
}

const isQuestion = (text: string) => /^\s*(?:SELECT|WITH)\b/.test(text);

const PRODUCTS: Record<string, Product> = {
  PostgreSQL: {
    creation: READER,
    removal: 'DROP ROLE "{{name}}"',
    async start() {
      const primary = await Postgresql.start();
      return [primary, await Postgresql.standbyOf(primary, "1h")];
    },
    async split(primary, replica) {
      const clients = [primary, replica].map(
        ({ port }) =>
          new Client({ host: "127.0.0.1", port, user: "postgres", password: "root-pw", ssl: false }),
      );
      for (const client of clients) await client.connect();
      const query = (text: string, values?: unknown[]) =>
        clients[isQuestion(text) ? 1 : 0]?.query(text, values);
      const session = new PostgresqlSession({ query } as unknown as Client, { hashesPasswords: false });
      return { session, close: async () => void (await Promise.all(clients.map((client) => client.end()))) };
    },
  },
  MariaDB: {
    creation: "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'",
    removal: "DROP USER '{{name}}'@'%'",
    async start() {
      const primary = await Mariadb.start("--log-bin", "--server-id=1");
      const replica = await Mariadb.start("--server-id=2");
      await replica.follow(primary, 3600);
      return [primary, replica];
    },
    async split(primary, replica) {
      const login = { host: "127.0.0.1", user: "admin", password: "root-pw", disableEval: true };
      const lines = [
        await createConnection({ ...login, port: primary.port }),
        await createConnection({ ...login, port: replica.port }),
      ];
      const query = (text: string, values?: unknown[]) =>
        lines[isQuestion(text) ? 1 : 0]?.query(text, values);
      const session = new MysqlSession({ query } as unknown as Connection);
      const close = async () => {
        for (const line of lines) line.destroy();
      };
      return { session, close };
    },
  },
};

const MISSING: Record<string, string | false> = {
  PostgreSQL: postgresqlMissing(),
  MariaDB: mariadbMissing(),
};

for (const [product, { creation, removal, start, split }] of Object.entries(PRODUCTS))
  describe(`a lagging replica of ${product}`, { skip: MISSING[product] }, () => {
    let primary: Server;
    let replica: Server;
    before(async () => {
      [primary, replica] = await start();
    });
    after(async () => {
      await replica[Symbol.asyncDispose]();
      await primary[Symbol.asyncDispose]();
    });

    /** The same address leads to another server. */
    const lead = async (core: TestCore, { config }: Server) =>
      assert.equal((await core.post("database/config/db", { ...config, allowed_roles: "*" })).status, 204);

    test("leases wait until their address leads to the primary again", async () => {
      const core = await databaseCore(primary.origin, replica.origin);
      await lead(core, primary);
      await core.post("database/roles/reader", { db_name: "db", creation_statements: creation });
      const { lease_id } = (await core.get("database/creds/reader")).body;
      await lead(core, replica);
      // Whoever is that old is known everywhere, as a rule.
      core.clock.advanceSeconds(600);
      core.startLeaderTasks();
      await core.post("sys/leases/revoke", { lease_id, sync: false });
      const isNoted = () =>
        core.logger.lines.some(({ message }) => message.startsWith("an external system is not responding")) ||
        undefined;
      await core.node.turns.during(until("its queue rests", isNoted));
      assert.equal((await core.post("sys/leases/lookup", { lease_id })).status, 200, "the lease is there");
      assert.equal((await primary.users()).length, 1);

      await lead(core, primary);
      core.clock.advanceSeconds(1000);
      await core.node.turns.during(
        until("the account is gone", async () => (await primary.users()).length === 0 || undefined),
      );
      await core.node.turns.during(core.stopLeaderTasks());
    });

    test("behind a proxy that asks it, an account is dropped that it does not know", async () => {
      const { session, close } = await split(primary, replica);
      const account = {
        username: "v-new",
        credential: { password: "pw-1" },
        untilWallMs: Date.now() + 60_000,
      };
      await session.create({ ...account, statements: [creation], rollbackStatements: [] }, 5000);
      assert.deepEqual(await primary.users(), ["v-new"]);
      assert.deepEqual([await session.exists("v-new"), await session.names?.()], ["unknown", undefined]);
      await session.drop("v-new", [], 5000);
      assert.deepEqual(await primary.users(), []);
      for (const statements of [[], [removal]])
        await session.drop("v-new", statements, 5000, { scopes: ["%"] });
      await close();
    });
  });

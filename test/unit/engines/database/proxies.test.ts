// Real databases behind poolers and proxies, which send errors of their own.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { credentialKey, credentialRecord } from "#core/effects/credential-entry.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { databaseCore } from "#test/databases/database-core.ts";
import { LossyProxy } from "#test/databases/lossy-proxy.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Pgbouncer, pgbouncerMissing } from "#test/databases/pgbouncer.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER, stopped } from "#test/databases/postgresql-core.ts";
import { until } from "#test/until.ts";

let roots = 0;

async function mounted(port: number, config: object, creation_statements: string): Promise<TestCore> {
  const core = await databaseCore(`tcp://127.0.0.1:${port}`);
  const saved = await core.post("database/config/db", { ...config, password: "first", allowed_roles: "*" });
  assert.deepEqual(saved.errors, []);
  await core.post("database/roles/app", { db_name: "db", creation_statements });
  return core;
}

async function assertIssues(core: TestCore): Promise<void> {
  await core.post("database/reset/db");
  assert.deepEqual((await core.get("database/creds/app")).errors, []);
}

async function leadUntilDropped(core: TestCore, server: Postgresql | Mariadb, name: string): Promise<void> {
  core.startLeaderTasks();
  const dropped = until("the account is dropped", async () => !(await server.users()).includes(name));
  await core.node.turns.during(dropped).finally(() => stopped(core));
}

async function assertNoOrphan(core: TestCore, server: Postgresql | Mariadb): Promise<void> {
  const known = await server.users();
  assert.equal((await core.get("database/creds/app")).status, 409);
  const created = (await server.users()).find((name) => !known.includes(name));
  await leadUntilDropped(core, server, created ?? assert.fail("no account was created"));
}

describe("PgBouncer", { skip: postgresqlMissing() || pgbouncerMissing() }, () => {
  let server: Postgresql;
  let proxy: LossyProxy;
  before(async () => {
    server = await Postgresql.start();
    proxy = await LossyProxy.to(server.port);
  });
  after(async () => {
    proxy[Symbol.dispose]();
    await server[Symbol.asyncDispose]();
  });

  for (const mode of ["session", "transaction"] as const)
    describe(`in ${mode} mode`, () => {
      let pooler: Pgbouncer;
      before(async () => {
        pooler = await Pgbouncer.start({ port: proxy.port, config: server.config }, mode);
      });
      after(() => pooler[Symbol.asyncDispose]());

      async function aMount(): Promise<{ core: TestCore; username: string }> {
        const username = `root${++roots}`;
        await server.query(`CREATE ROLE ${username} LOGIN CREATEROLE PASSWORD 'first'`);
        return { core: await mounted(pooler.port, { ...pooler.config, username }, READER), username };
      }

      test("a rotated root password also opens the pooler's new server connections", async () => {
        const { core, username } = await aMount();
        assert.deepEqual((await core.post("database/rotate-root/db")).errors, []);
        await server.query(
          `SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE usename = '${username}'`,
        );
        await assert.rejects(server.query("SELECT 1", { username, password: "first" }));
        assert.deepEqual((await core.get("database/creds/app")).errors, []);
      });

      test("a static role does not wait for a pooler that still accepts its old password", async () => {
        const { core, username } = await aMount();
        const role = { db_name: "db", username: `${username}_app`, rotation_period: "1h" };
        await server.query(`CREATE ROLE ${role.username} LOGIN`);
        assert.equal((await core.post("database/static-roles/own", role)).status, 204);
        // Like a pooler whose list of passwords is filled from static-creds.
        await core.post("database/static-roles/own", { rotation_statements: "SELECT 1" });
        assert.equal((await core.post("database/rotate-role/own")).status, 204);
      });

      test("a lost response keeps the new root password", async () => {
        const { core } = await aMount();
        proxy.loseResponseTo("ALTER ROLE");
        assert.equal((await core.post("database/rotate-root/db")).status, 409);
        await assertIssues(core);
      });

      test("a lost response leaves no account behind", async () => {
        const { core } = await aMount();
        proxy.loseResponseTo("CREATE ROLE");
        await assertNoOrphan(core, server);
      });

      test("a mount with a rejected root rotation issues, and retries revocations once it completes", async () => {
        const { core, username } = await aMount();
        const { lease_id, data } = (await core.get("database/creds/app")).body;
        await server.query(`ALTER ROLE ${username} NOCREATEROLE`);
        core.startLeaderTasks();
        for (let rejections = 0; rejections < 6; rejections++)
          await core.post("sys/leases/revoke", { lease_id });
        await stopped(core);
        await server.query(`ALTER ROLE ${username} CREATEROLE`);
        const accessor = core.thread.mounts.at("root", "database/")?.accessor ?? "";
        const key = credentialKey({ namespace: "root", accessor, kind: "root", name: "db" });
        await core.post("database/config/db", { rotation_period: "1h" });
        await core.node.turns.during(
          core.thread.transactor.run(async (now) => {
            // Writing the configuration has queued a retry of its own.
            for (const work of await now.keys("outside/root/work/", 10))
              if (work.includes("/retry/")) now.delete(work);
            const entry = now.read(credentialRecord, key) ?? assert.fail("no credential");
            now.write(credentialRecord, key, { ...entry, next: "pending", isDoubtful: true, refusals: 12 });
          }),
        );
        await assertIssues(core);
        core.clock.advanceSeconds(3601);
        await leadUntilDropped(core, server, data.username);
        await server.query("SELECT 1", { username, password: "pending" });
      });
    });
});

function errorPacket(errno: number, sqlState: string): Buffer {
  const packet = Buffer.from(`\0\0\0\x01\xff\0\0#${sqlState}lost the server`, "latin1");
  packet.writeUInt8(packet.length - 4, 0);
  packet.writeUInt16LE(errno, 5);
  return packet;
}

describe("MariaDB behind a proxy", { skip: mariadbMissing() }, () => {
  let server: Mariadb;
  let proxy: LossyProxy;
  before(async () => {
    server = await Mariadb.start();
    proxy = await LossyProxy.to(server.port);
  });
  after(async () => {
    proxy[Symbol.dispose]();
    await server[Symbol.asyncDispose]();
  });

  async function aMount(): Promise<TestCore> {
    const username = `root${++roots}`;
    await server.query(`GRANT ALL ON *.* TO ${username} IDENTIFIED BY 'first' WITH GRANT OPTION`);
    const connection_url = `{{username}}:{{password}}@tcp(127.0.0.1:${proxy.port})/?tls=false`;
    return mounted(proxy.port, { ...server.config, connection_url, username }, "CREATE USER '{{name}}'");
  }

  for (const [what, response] of [
    ["a disconnect", ""],
    ["error 2013", errorPacket(2013, "HY000")],
    ["error 1927", errorPacket(1927, "70100")],
  ] as const) {
    test(`${what} keeps the new root password`, async () => {
      const core = await aMount();
      proxy.loseResponseTo("ALTER USER", () => response);
      assert.equal((await core.post("database/rotate-root/db")).status, 409);
      await assertIssues(core);
    });

    test(`${what} leaves no account behind`, async () => {
      const core = await aMount();
      proxy.loseResponseTo("CREATE USER", () => response);
      await assertNoOrphan(core, server);
    });
  }
});

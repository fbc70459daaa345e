import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Client } from "pg";
import { PostgresqlStore } from "#physical/postgresql/postgresql-store.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { Pgbouncer, pgbouncerMissing } from "#test/databases/pgbouncer.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";
import {
  killAndStart,
  requireNewAuthority,
  runStoreContract,
} from "../../conformance/shared-store-contract.ts";

function urlOf(
  { port }: Pick<Postgresql, "port">,
  login = "postgres:root-pw",
  query = "sslmode=require",
): string {
  return `postgres://${login}@127.0.0.1:${port}/postgres?${query}`;
}

function storeIn(
  server: Postgresql,
  url = urlOf(server),
  table = "vault_kv_store",
): Promise<PostgresqlStore> {
  return PostgresqlStore.open({ connectionUrl: url, table, maxConnections: 4 });
}

/** Commits return before they are written, and nothing else writes them for ten seconds. */
const LAZY_COMMITS = { synchronous_commit: "off", wal_writer_delay: "10s" };

function sessionDefaults(...assignments: readonly string[]) {
  return async (server: Postgresql) => {
    for (const assignment of assignments) await server.query(`ALTER DATABASE postgres SET ${assignment}`);
    return () => server.query("SET statement_timeout = 0; ALTER DATABASE postgres RESET ALL");
  };
}

runStoreContract({
  name: "PostgreSQL",
  skip: postgresqlMissing(),
  start: () => Postgresql.start(LAZY_COMMITS),
  portOf: ({ port }) => port,
  open: (server, name, port) => storeIn(server, urlOf({ port }), name),
  restart: killAndStart,
  defaults: {
    "serializable transactions": sessionDefaults("default_transaction_isolation = serializable"),
    "repeatable reads and short timeouts": sessionDefaults(
      "default_transaction_isolation = 'repeatable read'",
      "lock_timeout = 1",
      "statement_timeout = 200",
    ),
    "other encodings": sessionDefaults(
      "bytea_output = escape",
      "client_encoding = SJIS",
      "standard_conforming_strings = off",
    ),
  },
  more: (server) => {
    test("a write waits for a lock although the server's timeouts are shorter", async (t) => {
      t.after(await sessionDefaults("statement_timeout = 200", "lock_timeout = 1")(server()));
      const store = await storeIn(server(), undefined, "locked");
      const holder = new Client(urlOf(server(), undefined, ""));
      t.after(() => Promise.all([store.close(), holder.end()]));
      await holder.connect();
      await holder.query("SET statement_timeout = 0; BEGIN; LOCK TABLE locked");
      const created = store.create("log/01", new Uint8Array([1]));
      const waiting = "SELECT 1 FROM pg_locks WHERE NOT granted AND waitstart < now() - interval '300 ms'";
      await Promise.race([created, until("it waits", async () => (await server().query(waiting))[0])]);
      await holder.query("COMMIT");
      assert.equal(await created, true);
    });

    test("keys are ordered by their bytes in a table with a linguistic collation", async (t) => {
      await server().query(
        `CREATE TABLE collated (parent_path TEXT, path TEXT, key TEXT COLLATE "en-x-icu", value BYTEA, PRIMARY KEY (path, key))`,
      );
      const store = await storeIn(server(), undefined, "collated");
      t.after(() => store.close());
      await store.put("log/0a", new Uint8Array([1]));
      assert.equal((await store.list({ after: "log/", before: "log/~" }, 9)).length, 1);
    });

    test("fsync = off and an unlogged table are durability risks", async (t) => {
      const store = await storeIn(server(), undefined, "Risky");
      t.after(() => store.close());
      assert.deepEqual(await store.durabilityRisks(), ["fsync is off: set it to on"]);
      await server().query('ALTER TABLE "Risky" SET UNLOGGED');
      assert.match((await store.durabilityRisks()).join(), /ALTER TABLE "Risky" SET LOGGED/);
    });

    test("an account that may not override synchronous_commit writes, and is warned", async (t) => {
      const setConfig = "EXECUTE ON FUNCTION set_config";
      await server().query(`CREATE ROLE plain LOGIN PASSWORD 'pw'; CREATE SCHEMA AUTHORIZATION plain;
        REVOKE ${setConfig} FROM PUBLIC`);
      t.after(() => server().query(`GRANT ${setConfig} TO PUBLIC`));
      const store = await storeIn(server(), urlOf(server(), "plain:pw"), "plain");
      t.after(() => store.close());
      assert.equal(await store.create("log/01", new Uint8Array([1])), true);
      assert.match((await store.durabilityRisks()).join(), /synchronous_commit is off/);
    });

    test("an account that may make no table is told the statement, and uses a table that Vault had", async () => {
      await server().query("CREATE ROLE small LOGIN PASSWORD 'pw'");
      const url = urlOf(server(), "small:pw", "sslmode=disable");
      await assert.rejects(
        storeIn(server(), url),
        /table vault_kv_store does not exist, and this account may not create it. Run: CREATE TABLE "vault_kv_store"/,
      );
      await server().query(
        `CREATE TABLE vault_kv_store (parent_path TEXT COLLATE "C" NOT NULL, path TEXT COLLATE "C", key TEXT COLLATE "C", value BYTEA, CONSTRAINT pkey PRIMARY KEY (path, key))`,
      );
      await server().query("GRANT SELECT, INSERT, UPDATE, DELETE ON vault_kv_store TO small");
      const store = await storeIn(server(), url);
      assert.equal(await store.create("log/01", new Uint8Array([1])), true);
      await store.close();
    });

    test("search_path selects the schema, unless only the default schema has data", async () => {
      await server().query('CREATE SCHEMA one; CREATE SCHEMA "Two"; CREATE SCHEMA three');
      const firstValue = async (query: string, value: number): Promise<number | undefined> => {
        const store = await storeIn(server(), urlOf(server(), undefined, query), "in_schema");
        try {
          await store.create("log/01", new Uint8Array([value]));
          return (await store.get("log/01"))?.[0];
        } finally {
          await store.close();
        }
      };
      await assert.rejects(firstValue("search_path=missing", 9), /search_path has no schema/);
      assert.equal(await firstValue("search_path=missing,one", 1), 1);
      assert.equal(await firstValue("options=-c%20search_path%3D%22Two%22", 2), 2);
      assert.equal(await firstValue("", 3), 3);
      assert.equal(await firstValue("options=-csearch_path%3Dthree,one", 9), 1);
      assert.equal(await firstValue("search_path=three", 9), 3);
    });

    test("the user and password may contain an unescaped @", async () => {
      await server().query(`CREATE ROLE "vault@db" LOGIN SUPERUSER PASSWORD 'p@ss'`);
      const url = urlOf(server(), "vault@db:p@ss", "application_name=a@b");
      await (await storeIn(server(), url, "at_sign")).close();
    });

    test("an unreadable table in search_path does not hide data in the default schema", async () => {
      await server().query(
        `CREATE ROLE app LOGIN PASSWORD 'pw'; CREATE SCHEMA app AUTHORIZATION app; CREATE SCHEMA other;
        GRANT USAGE ON SCHEMA other TO app;
        CREATE TABLE other.unreadable (parent_path TEXT, path TEXT, key TEXT, value BYTEA)`,
      );
      const open = (query: string) => storeIn(server(), urlOf(server(), "app:pw", query), "unreadable");
      await assert.rejects(open("search_path=other,app"), /permission denied/);
      const before = await open("");
      await before.create("log/01", new Uint8Array([1]));
      await before.close();
      const after = await open("search_path=other");
      assert.equal((await after.get("log/01"))?.[0], 1);
      await after.close();
    });

    test("restrictions in connection_url are enforced", async () => {
      const open = async (query: string, login?: string) =>
        (await storeIn(server(), urlOf(server(), login, query), "restricted")).close();
      await open("channel_binding=require&require_auth=scram-sha-256&target_session_attrs=read-write");
      await open("sslmode=require&ssl_min_protocol_version=TLSv1.3&target_session_attrs=primary");
      await assert.rejects(
        open("gssencmode=require&require_auth=gss&sslcrl=/missing&target_session_attrs=standby"),
        /cannot enforce gssencmode, require_auth, sslcrl, target_session_attrs/,
      );
      await assert.rejects(open("sslrootcert=system"), /certificate/);
      await assert.rejects(open("require_auth=md5"), /require_auth does not allow/);
      await assert.rejects(open("sslmode=disable&channel_binding=require"), /channel_binding=require/);
      await server().query(
        "CREATE ROLE ro LOGIN SUPERUSER PASSWORD 'pw'; ALTER ROLE ro SET default_transaction_read_only = on",
      );
      await assert.rejects(open("target_session_attrs=read-write", "ro:pw"), /target_session_attrs/);
    });

    test("as in libpq, a socket needs no TLS", async () => {
      const [row] = await server().query("SHOW unix_socket_directories");
      const socket = `host=${row?.unix_socket_directories} port=${server().port} user=postgres password=root-pw`;
      for (const url of [`${socket} sslmode=verify-full`, `${socket} requiressl=1`])
        await (await storeIn(server(), url, "lenient")).close();
    });

    test("sslpassword decrypts the client key", async (t) => {
      using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-client-key-"));
      const [cert, key] = [join(folder.path, "cert.pem"), join(folder.path, "key.pem")];
      const request = "req -x509 -newkey rsa:2048 -subj /CN=client -passout pass:secret".split(" ");
      execFileSync("openssl", [...request, "-out", cert, "-keyout", key], { stdio: "ignore" });
      const url = (password: string) =>
        urlOf(server(), undefined, `sslmode=require&sslcert=${cert}&sslkey=${key}&sslpassword=${password}`);
      await assert.rejects(storeIn(server(), url("wrong"), "encrypted"), /sslpassword does not decrypt/);
      await (await storeIn(server(), url("secret"), "encrypted")).close();
      t.mock.property(process, "env", { ...process.env, PGSSLPASSWORD: "secret" });
      await (await storeIn(server(), url(""), "encrypted")).close();
    });

    test("the error for a client key in an unknown format names sslkey", async () => {
      const url = urlOf(server(), undefined, `sslmode=require&sslkey=${import.meta.filename}`);
      await assert.rejects(storeIn(server(), url, "encrypted"), /sslkey has no PEM private key/);
    });

    test("empty PG variables are ignored", async (t) => {
      const empty = { PGSSLMODE: "", PGSSLROOTCERT: "", PGSSLCERT: "", PGSSLKEY: "" };
      t.mock.property(process, "env", { ...process.env, ...empty });
      await (await storeIn(server(), urlOf(server(), undefined, ""), "empty_variables")).close();
    });

    test("a changed sslcrl applies without a restart", async () => {
      using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-crl-"));
      const crl = join(folder.path, "crl.pem");
      writeFileSync(crl, await (await TestAuthority.root()).revoke());
      const store = await storeIn(
        server(),
        urlOf(server(), undefined, `sslmode=require&sslcrl=${crl}`),
        "crl",
      );
      writeFileSync(crl, "damaged");
      await assert.rejects(store.get("log/01"), /CRL/);
      await store.close();
    });

    test("a wrong password is an error at once, and no message repeats it", async () => {
      const url = urlOf(server(), "postgres:wrong-canary");
      const failure = await storeIn(server(), url).catch((error: Error) => error);
      assert.ok(failure instanceof Error);
      assert.match(failure.message, /password authentication failed/);
      assert.doesNotMatch(failure.message, /canary/);
    });

    test("a new authority of the server is trusted without a restart", () =>
      requireNewAuthority(server(), (caFile) => {
        const query = `sslmode=verify-full&sslrootcert=${caFile}`;
        return storeIn(server(), urlOf(server(), undefined, query), "renewed");
      }));
  },
});

runStoreContract({
  name: "PostgreSQL behind PgBouncer",
  skip: postgresqlMissing() || pgbouncerMissing(),
  start: async () => {
    const stack = new AsyncDisposableStack();
    const server = stack.use(await Postgresql.start(LAZY_COMMITS));
    return Object.assign(stack, { server, pooler: stack.use(await Pgbouncer.start(server, "transaction")) });
  },
  portOf: ({ pooler }) => pooler.port,
  open: ({ server }, name, port) => storeIn(server, urlOf({ port }, undefined, "sslmode=disable"), name),
  restart: ({ server }) => killAndStart(server),
});

test("a server without TLS does not hide why the login failed", async () => {
  const fields = Buffer.from("SFATAL\0C28P01\0Mpassword authentication failed\0\0");
  const rejection = Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), fields]);
  const sslRequestBytes = 8;
  await using plain = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", (data) => socket.end(data.length === sslRequestBytes ? "N" : rejection));
  }).listen(0, "127.0.0.1");
  await once(plain, "listening");
  const open = (mode: string) => {
    const connectionUrl = `postgres://u:p@127.0.0.1:${(plain.address() as AddressInfo).port}/d?sslmode=${mode}`;
    return PostgresqlStore.open({ connectionUrl, table: "t", maxConnections: 1 });
  };
  await assert.rejects(open("prefer"), /password authentication failed/);
  await assert.rejects(open("require"), /does not support SSL/);
});

test("a server that require_auth rejects does not get the password", async () => {
  const cleartextRequest = Buffer.from([0x52, 0, 0, 0, 8, 0, 0, 0, 3]);
  const received = Promise.withResolvers<string>();
  await using plain = createServer((socket) => {
    let text = "";
    socket.on("error", () => {});
    socket.once("data", () => socket.write(cleartextRequest));
    socket.on("data", (data) => {
      text += data;
    });
    socket.on("close", () => received.resolve(text));
  }).listen(0, "127.0.0.1");
  await once(plain, "listening");
  const { port } = plain.address() as AddressInfo;
  const connectionUrl = `postgres://u:canary@127.0.0.1:${port}/d?sslmode=disable&require_auth=scram-sha-256`;
  await assert.rejects(
    PostgresqlStore.open({ connectionUrl, table: "t", maxConnections: 1 }),
    /require_auth/,
  );
  assert.doesNotMatch(await received.promise, /canary/);
});

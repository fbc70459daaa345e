// Roles, leases and passwords, with a real PostgreSQL behind them.
import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Duplex } from "node:stream";
import { after, before, describe, test } from "node:test";
import { postgresqlPlugin } from "#engines/database/plugins/postgresql/postgresql-plugin.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import type { SocketPlace } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { databaseCore } from "#test/databases/database-core.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { coreWithPostgresql, READER, ROLE, stopped } from "#test/databases/postgresql-core.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

describe("accounts of PostgreSQL", { skip: postgresqlMissing() }, () => {
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start();
  });
  after(() => server[Symbol.asyncDispose]());

  const withDatabase = (config: object = {}) => coreWithPostgresql(server, config);

  test("an account works, lives as long as its lease, and is gone afterwards", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    const { body } = await core.get("database/creds/reader");
    const { username, password } = body.data;
    assert.match(username, /^v-root-reader-[0-9A-Za-z]{20}-\d{10}$/);
    assert.deepEqual([body.lease_duration, body.renewable], [3600, true]);
    assert.match(body.lease_id, /^database\/creds\/reader\/[0-9A-Za-z]{24,}$/);
    const [row] = await server.query("SELECT current_user AS name", { username, password });
    assert.equal(row?.name, username);
    const untilMs = async () => {
      const [{ at } = {}] = await server.query(
        `SELECT rolvaliduntil AS at FROM pg_roles WHERE rolname = '${username}'`,
      );
      return (at as Date).getTime();
    };
    const first = await untilMs();
    const { lease_id } = body;
    assert.equal(
      (await core.post("sys/leases/renew", { lease_id, increment: 7200 })).body.lease_duration,
      7200,
    );
    assert.ok((await untilMs()) - first > 3_000_000, "the database knows of the later end");
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server.users(), []);
    await stopped(core);
  });

  test("a renewal follows the role as it is now", async () => {
    const core = await withDatabase();
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    await core.post("database/roles/reader", { default_ttl: "10m", max_ttl: "20m" });
    const renew = async (increment: string) =>
      (await core.post("sys/leases/renew", { lease_id, increment })).body.lease_duration;
    assert.equal(await renew("0"), 600);
    assert.ok((await renew("2h")) <= 1200);
    await server.query(`DROP ROLE "${data.username}"`);
  });

  test("an account ends where it was made, although its role has moved to another database", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    const { lease_id } = (await core.get("database/creds/reader")).body;
    await core.post("database/config/other", { ...server.config, allowed_roles: "*" });
    const elsewhere = {
      db_name: "other",
      revocation_statements: "SELECT 1",
      renew_statements: "SELECT wrong",
    };
    assert.equal((await core.post("database/roles/reader", elsewhere)).status, 204);
    assert.equal((await core.post("sys/leases/renew", { lease_id })).status, 200);
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server.users(), []);
    await stopped(core);
  });

  test("accounts of a deleted connection still end with their leases, and nobody else gets its password", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    const { lease_id } = (await core.get("database/creds/reader")).body;
    assert.equal((await core.request({ method: "DELETE", path: "database/config/pg" })).status, 204);
    assert.equal((await core.get("database/config/pg")).status, 404);
    assert.match((await core.get("database/creds/reader")).errors[0] ?? "", /^failed to find entry/);
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server.users(), []);
    const { password: _, ...withoutPassword } = server.config;
    const { status, errors } = await core.post("database/config/pg", withoutPassword);
    assert.equal(status, 400);
    assert.match(
      errors[0] ?? "",
      /verifying connection: password: the server requires one, but none is set$/,
    );
    await stopped(core);
  });

  test("CL-1.0.1: a role with an empty revocation statement drops its accounts", async () => {
    const core = await withDatabase();
    await core.post("database/roles/reader", { revocation_statements: [""] });
    core.startLeaderTasks();
    const { lease_id } = (await core.get("database/creds/reader")).body;
    assert.equal((await server.users()).length, 1);
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server.users(), []);
    await stopped(core);
  });

  test("statements in JSON or base64 are shown as they were sent, and run as what they mean", async () => {
    const core = await withDatabase();
    core.startLeaderTasks();
    for (const sent of [JSON.stringify([READER]), Buffer.from(READER).toString("base64")]) {
      await core.post("database/roles/reader", { creation_statements: [sent] });
      assert.deepEqual((await core.get("database/roles/reader")).data.creation_statements, [sent]);
      const { lease_id, data } = (await core.get("database/creds/reader")).body;
      assert.equal((await server.query("SELECT 1 AS one", data)).length, 1);
      assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    }
    await core.post("database/roles/reader", { creation_statements: ["[]"] });
    assert.deepEqual((await core.get("database/creds/reader")).errors, ["empty creation statements"]);
    await stopped(core);
  });

  for (const [revoke, isLocked] of [
    ["REVOKE TEMP, CONNECT", true],
    ["REVOKE /* everything */ ALL", true],
    ["-- only TEMP\nREVOKE TEMP", false],
  ] as const) {
    test(`an account is ${isLocked ? "locked" : "kept"} after ${JSON.stringify(revoke)}`, async () => {
      const core = await withDatabase();
      const revocation_statements = [`${revoke} ON DATABASE postgres FROM "{{name}}"`];
      await core.post("database/roles/reader", { revocation_statements });
      core.startLeaderTasks();
      const { lease_id, data } = (await core.get("database/creds/reader")).body;
      try {
        assert.deepEqual((await core.post("sys/leases/revoke", { lease_id })).errors, []);
        if (isLocked) await assert.rejects(server.query("SELECT 1", data), /is not permitted to log in/);
        else assert.equal((await server.query("SELECT 1", data)).length, 1);
      } finally {
        await server.query(`DROP OWNED BY "${data.username}"; DROP ROLE "${data.username}"`);
        await stopped(core);
      }
    });
  }

  test("an account that owns a table cannot be dropped, but nobody logs in with it any more", async () => {
    const core = await withDatabase();
    const grant = `GRANT CREATE ON SCHEMA public TO "{{name}}"`;
    await core.post("database/roles/reader", { creation_statements: [READER, grant] });
    core.startLeaderTasks();
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    await server.query("CREATE TABLE mine ()", data);
    const { status, errors } = await core.post("sys/leases/revoke", { lease_id });
    assert.equal(status, 502);
    assert.match(
      errors[0] ?? "",
      /some objects depend on it: owner of table mine \(2BP01\); the account is locked$/,
    );
    await assert.rejects(server.query("SELECT 1", data), /is not permitted to log in/);
    const [row] = await server.query(
      `SELECT has_schema_privilege('${data.username}', 'public', 'CREATE') AS may`,
    );
    assert.equal(row?.may, false);
    await server.query("DROP TABLE mine");
    await core.post("database/config/pg", server.config);
    const isGone = async () => (await server.users()).length === 0 || undefined;
    await core.node.turns.during(until("the account is gone", isGone));
    await stopped(core);
  });

  test("an account goes with all that keeps it: rights on settings, and on what is made later", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE readers");
    const rights = [
      `GRANT SET ON PARAMETER log_min_messages, work_mem TO "{{name}}"`,
      `ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO "{{name}}"`,
      `ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO "{{name}}"`,
      `ALTER DEFAULT PRIVILEGES FOR ROLE "{{name}}" IN SCHEMA public GRANT SELECT ON TABLES TO readers`,
      `ALTER DEFAULT PRIVILEGES FOR ROLE "{{name}}" REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC`,
    ];
    await core.post("database/roles/reader", { creation_statements: [READER, ...rights] });
    core.startLeaderTasks();
    const { lease_id } = (await core.get("database/creds/reader")).body;
    const { status, errors } = await core.post("sys/leases/revoke", { lease_id });
    assert.equal(status, 204, errors.join());
    assert.deepEqual(await server.users(), ["readers"]);
    await server.query("DROP ROLE readers");
    await stopped(core);
  });

  test("keys and certificates take the place of passwords", async () => {
    const core = await withDatabase();
    const commented = (text: string) =>
      `CREATE ROLE "{{name}}" LOGIN; COMMENT ON ROLE "{{name}}" IS '${text}'`;
    const commentOf = async (name: string) => {
      const query = `SELECT shobj_description(oid, 'pg_authid') AS text FROM pg_roles WHERE rolname = '${name}'`;
      return String((await server.query(query))[0]?.text);
    };
    const byKey = {
      ...ROLE,
      creation_statements: commented("{{public_key}}"),
      credential_type: "rsa_private_key",
    };
    await core.post("database/roles/key", byKey);
    const key = (await core.get("database/creds/key")).data;
    assert.match(key.rsa_private_key, /^-----BEGIN PRIVATE KEY-----/);
    assert.match(await commentOf(key.username), /-----BEGIN PUBLIC KEY-----/);
    assert.deepEqual((await core.get("database/roles/key")).data.credential_config, {
      format: "pkcs8",
      key_bits: 2048,
    });
    const { errors } = await core.post("database/roles/reader", { ...byKey, creation_statements: READER });
    assert.match(errors.join(), /^creation_statements: there is no value for \{\{password\}\}/);

    const ca = await makeSelfSignedCertificate({ names: ["ca"], addresses: [] });
    const config = {
      common_name_template: "{{.Username}}",
      ca_cert: ca.certificatePem,
      ca_private_key: ca.keyPem,
      key_type: "ec",
    };
    const byCertificate = {
      ...ROLE,
      creation_statements: commented("{{subject}}"),
      credential_type: "client_certificate",
      credential_config: config,
    };
    assert.equal((await core.post("database/roles/cert", byCertificate)).status, 204);
    const pair = (await core.get("database/creds/cert")).data;
    const certificate = new X509Certificate(pair.client_certificate);
    assert.equal(certificate.verify(new X509Certificate(ca.certificatePem).publicKey), true);
    assert.equal(certificate.checkPrivateKey(createPrivateKey(pair.private_key)), true);
    assert.equal(certificate.subject, `CN=${pair.username}`);
    assert.equal(await commentOf(pair.username), `CN=${pair.username}`);
    assert.equal((await core.get("database/roles/cert")).data.credential_config.ca_private_key, undefined);
    for (const name of await server.users()) await server.query(`DROP ROLE "${name}"`);
  });

  test("passwords follow the role's policy, else the connection's", async () => {
    const core = await withDatabase({ password_policy: "digits" });
    const policy = (charset: string) => ({ policy: `length = 30 rule "charset" { charset = "${charset}" }` });
    await core.post("sys/policies/password/digits", policy("0123456789"));
    await core.post("sys/policies/password/quotes", policy(`'\\"$;`));
    assert.match((await core.get("database/creds/reader")).data.password, /^\d{30}$/);
    await core.post("database/roles/reader", { credential_config: { password_policy: "quotes" } });
    const { data } = await core.get("database/creds/reader");
    assert.match(data.password, /^['\\"$;]{30}$/);
    await server.query("SELECT 1", data);
    for (const name of await server.users()) await server.query(`DROP ROLE "${name}"`);
  });

  test("a database that is away is named, and used again once it is back", async () => {
    const core = await withDatabase();
    assert.equal((await core.get("database/creds/reader")).status, 200);
    await server.kill();
    const { status, errors } = await core.get("database/creds/reader");
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", /^connection_url: cannot connect to 127\.0\.0\.1:\d+ \(ECONNREFUSED\)$/);
    await server.startAgain();
    assert.equal((await core.get("database/creds/reader")).status, 200);
    for (const name of await server.users()) await server.query(`DROP ROLE "${name}"`);
  });

  test("of several hosts the one that is no standby is taken, also when they change their parts", async () => {
    await using standby = await Postgresql.start();
    await standby.setReadOnly(true);
    const core = await databaseCore(server.origin, standby.origin);
    const configure = async (...ports: readonly number[]) => {
      const hosts = ports.map((port) => `127.0.0.1:${port}`).join();
      const connection_url = `postgresql://{{username}}:{{password}}@${hosts}/postgres?search_path=pg_catalog`;
      return core.post("database/config/pg", { ...server.config, allowed_roles: "*", connection_url });
    };
    assert.equal((await configure(standby.port, server.port)).status, 204);
    await core.post("database/roles/reader", ROLE);
    const { data } = await core.get("database/creds/reader");
    assert.deepEqual([await server.users(), await standby.users()], [[data.username], []]);
    await standby.setReadOnly(false);
    await server.setReadOnly(true);
    const { username } = (await core.get("database/creds/reader")).data;
    assert.deepEqual(await standby.users(), [username]);
    await server.setReadOnly(false);
    await server.query(`DROP ROLE "${data.username}"`);
    await standby.setReadOnly(true);
    const { status, errors } = await configure(standby.port, standby.port);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", /connection_url: 127\.0\.0\.1:\d+ is a standby; connection_url: /);
  });

  test("of several hosts the one that has answered last is asked first", async () => {
    const absent = await freePort();
    const connection_url = `postgresql://{{username}}:{{password}}@127.0.0.1:${absent},127.0.0.1:${server.port}/postgres`;
    const settings = postgresqlPlugin.settingsOf({ connection_url, username: "postgres" });
    const egress = connectOnlyTo([`tcp://127.0.0.1:${absent}`, server.origin]);
    const asked: unknown[] = [];
    const line = {
      open(place: SocketPlace) {
        asked.push("port" in place && place.port);
        return egress.openSocket(place) as Duplex;
      },
      web: egress,
      signal: new AbortController().signal,
      clock: { wallMs: Date.now, pause: async () => {} },
      fault: undefined,
      remainingMs: () => 9000,
    };
    await postgresqlPlugin.connect(settings, "root-pw", line);
    await postgresqlPlugin.connect(settings, "root-pw", line);
    egress.close();
    assert.deepEqual(asked, [absent, server.port, server.port]);
  });

  test("revocations wait for a server that has become a standby: it refuses none", async () => {
    const core = await withDatabase();
    const { lease_id } = (await core.get("database/creds/reader")).body;
    await server.setReadOnly(true);
    core.startLeaderTasks();
    await core.post("sys/leases/revoke", { lease_id, sync: false });
    const isNoted = () =>
      core.logger.lines.some(({ message }) => message.startsWith("an external system is not responding")) ||
      undefined;
    await core.node.turns.during(until("its queue rests", isNoted));
    assert.equal((await core.post("sys/leases/lookup", { lease_id })).data.revoke_error, undefined);
    const { status, errors } = await core.get("database/creds/reader");
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", /cannot execute CREATE ROLE in a read-only transaction \(25006\)$/);
    await server.setReadOnly(false);
    core.clock.advanceSeconds(100);
    await core.node.turns.during(
      until("the account is gone", async () => (await server.users()).length === 0 || undefined),
    );
    await stopped(core);
  });

  test("CL-0.10.0: wrong settings are refused in a sentence that names the field and holds no password", async () => {
    const core = await withDatabase();
    const rejection = async (changes: object) => {
      const { status, errors } = await core.post("database/config/other", { ...server.config, ...changes });
      assert.equal(status, 400);
      assert.doesNotMatch(errors.join(), /CANARY/);
      return errors[0] ?? "";
    };
    assert.match(
      await rejection({ password: "CANARY" }),
      /^error creating database object: error verifying connection: username, password: the server rejected the login: password authentication failed for user "postgres"/,
    );
    assert.match(
      await rejection({ connection_url: "postgres://u:CANARY@x:%zz/" }),
      /^connection_url: expected postgresql:/,
    );
    assert.equal(await rejection({ tls_ca: "CANARY" }), "tls_ca: expected certificates as PEM");
    assert.match(
      await rejection({ tls_certificate: server.caPem }),
      /^tls_certificate, private_key: expected a certificate and its key as PEM: key unreadable$/,
    );
    assert.match(
      await rejection({ plugin_name: "oracle-database-plugin" }),
      /"oracle-database-plugin" is not built in: register it/,
    );
    assert.match(
      await rejection({ username_template: "{{.Nothing}}" }),
      /^invalid username template: .*Nothing/,
    );
    assert.match(
      await rejection({ max_connection_lifetime: "soon" }),
      /^max_connection_lifetime must be a duration/,
    );
    assert.deepEqual(
      (await core.post("database/roles/reader", { credential_config: { length: 20 } })).errors,
      ["credential_config: a password only supports password_policy"],
    );
    assert.deepEqual((await core.get("database/creds/none")).errors, ["unknown role: none"]);
    await core.post("database/config/pg", { allowed_roles: "writer,app-*" });
    assert.deepEqual((await core.get("database/creds/reader")).errors, ['"reader" is not an allowed role']);
  });
});

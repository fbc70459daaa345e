// How accounts log in at MySQL and MariaDB, and whom the password is shown to.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { pluginOf } from "#engines/database/plugins/all.ts";
import type { ConnectionDetails } from "#engines/database/plugins/plugin.ts";
import { SessionPool } from "#engines/database/plugins/session-pool.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { MysqlBySocket } from "#test/databases/mysql-by-socket.ts";

const TIME_MS = 10_000;

/** @throws what the server or the driver says */
async function logIn(origin: string, details: ConnectionDetails, password: string): Promise<void> {
  const plugin = pluginOf("mysql-database-plugin");
  const settings = plugin.settingsOf(details);
  const pool = new SessionPool({
    clock: { wallMs: Date.now, pause: async () => {} },
    egress: connectOnlyTo([origin]),
    connect: (line) => plugin.connect(settings, password, line),
    maxIdle: 0,
    maxLifetimeMs: 0,
  });
  await pool.use({ signal: AbortSignal.timeout(TIME_MS), remainingMs: () => TIME_MS }, async () => {});
}

test("a server behind a Unix socket gets the password itself when it has none in its cache", async () => {
  using server = await MysqlBySocket.start("pw-ann");
  const details = { username: "ann", connection_url: `{{username}}:{{password}}@unix(${server.path})/` };
  await logIn(server.path, details, "pw-ann");
  await assert.rejects(logIn(server.path, details, "pw-eve"), { name: "LoginRejected" });
});

test("a password goes to a server in clear only where the connection allows it", async () => {
  using server = await MysqlBySocket.start("pw-ann", "PAM");
  const at = (query: string) => ({
    username: "ann",
    connection_url: `{{username}}:{{password}}@unix(${server.path})/${query}`,
  });
  await assert.rejects(logIn(server.path, at(""), "pw-ann"), {
    name: "LoginRejected",
    message: /^connection_url: .* add allowCleartextPasswords=true/,
  });
  await logIn(server.path, at("?allowCleartextPasswords=true"), "pw-ann");
});

describe("MariaDB", { skip: mariadbMissing() }, () => {
  let server: Mariadb;
  before(async () => {
    server = await Mariadb.start();
  });
  after(() => server[Symbol.asyncDispose]());
  const at = (query: string, more: ConnectionDetails = {}) => ({
    username: "admin",
    connection_url: `{{username}}:{{password}}@tcp(127.0.0.1:${server.port})/?${query}`,
    ...more,
  });

  test("at an IP address the certificate must be for that address", async () => {
    const tls_ca = await server.certify({ names: [], addresses: ["127.0.0.1"] });
    await logIn(server.origin, at("", { tls_ca }), "root-pw");
    await logIn(server.origin, at("", { tls_ca, tls_server_name: "127.0.0.1" }), "root-pw");
  });

  test("at an IP address a certificate for localhost is refused, unless that name is given", async () => {
    const tls_ca = await server.certify({ names: ["localhost"], addresses: [] });
    await assert.rejects(logIn(server.origin, at("", { tls_ca }), "root-pw"), {
      failure: "untrusted",
      message: /^tls_ca: the certificate of 127\.0\.0\.1:\d+ does not match the host name/,
    });
    await logIn(server.origin, at("", { tls_ca, tls_server_name: "localhost" }), "root-pw");
  });

  test("an authority that is no root is trusted when tls_ca names it", async () => {
    const intermediate = await (await TestAuthority.root()).intermediate("CN=databases");
    const names = [{ type: "ip", value: "127.0.0.1" }] as const;
    const { pem, keyPem } = await intermediate.issue({ names: [...names] });
    await server.certify({ certificatePem: pem, keyPem });
    await logIn(server.origin, at("", { tls_ca: intermediate.own.pem }), "root-pw");
    const { pem: stranger } = (await TestAuthority.root()).own;
    await assert.rejects(logIn(server.origin, at("", { tls_ca: stranger }), "root-pw"), {
      failure: "untrusted",
    });
  });

  test("an account with ed25519 logs in, whatever the length of its password", async () => {
    await server.query("INSTALL SONAME 'auth_ed25519'");
    for (const password of ["p", "pässword of more than the 32 bytes that a seed has"]) {
      await server.query(
        `CREATE OR REPLACE USER eda@'%' IDENTIFIED VIA ed25519 USING PASSWORD('${password}')`,
      );
      await logIn(server.origin, at("", { username: "eda" }), password);
      await assert.rejects(logIn(server.origin, at("", { username: "eda" }), `${password}!`), {
        name: "LoginRejected",
      });
    }
  });

  test("an account that logs in by an unknown way is refused with the name of that way", async () => {
    // Version 2 needs a setuid helper, whose owner depends on who last initialized a data directory.
    await server.query("INSTALL SONAME 'auth_pam_v1'");
    await server.query("CREATE USER pam@'%' IDENTIFIED VIA pam");
    await assert.rejects(logIn(server.origin, at("", { username: "pam" }), "pw"), {
      name: "LoginRejected",
      message: /^username: the account logs in with dialog, which Coffer does not support/,
    });
  });
});

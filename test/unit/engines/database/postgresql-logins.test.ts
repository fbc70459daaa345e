// What a connection demands of its login at PostgreSQL.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { after, before, describe, test } from "node:test";
import { pluginOf } from "#engines/database/plugins/all.ts";
import { SessionPool } from "#engines/database/plugins/session-pool.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";

const TIME_MS = 10_000;
/** AuthenticationCleartextPassword. */
const WANTS_PASSWORD = Buffer.from([0x52, 0, 0, 0, 8, 0, 0, 0, 3]);

async function logIn(port: number, words: string, more: Record<string, string> = {}): Promise<void> {
  const plugin = pluginOf("postgresql-database-plugin");
  const connection_url = `postgresql://{{username}}:{{password}}@127.0.0.1:${port}/postgres?${words}`;
  const settings = plugin.settingsOf({ username: "ann", connection_url, ...more });
  const pool = new SessionPool({
    clock: { wallMs: Date.now, pause: async () => {} },
    egress: connectOnlyTo([`tcp://127.0.0.1:${port}`]),
    connect: (line) => plugin.connect(settings, "pw-ann", line),
    maxIdle: 0,
    maxLifetimeMs: 0,
  });
  await pool.use({ signal: AbortSignal.timeout(TIME_MS), remainingMs: () => TIME_MS }, async () => {});
}

const rejected = (reason: RegExp) => ({ name: "LoginRejected", message: reason });

test("a server that asks for the password in clear does not get it where require_auth forbids that", async () => {
  let received = "";
  const greedy = createServer((socket) => {
    socket.once("data", () => socket.write(WANTS_PASSWORD));
    socket.on("data", (data) => {
      received += data.toString("latin1");
    });
    socket.on("error", () => {});
  }).listen(0, "127.0.0.1");
  await once(greedy, "listening");
  const { port } = greedy.address() as AddressInfo;
  for (const words of [
    "require_auth=scram-sha-256",
    "require_auth=!password,!none",
    "channel_binding=require",
  ]) {
    await assert.rejects(logIn(port, `sslmode=disable&${words}`), { name: "LoginRejected" });
  }
  assert.match(received, /ann/);
  assert.doesNotMatch(received, /pw-ann/);
  greedy.close();
});

describe("logins at PostgreSQL", { skip: postgresqlMissing() }, () => {
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start();
    await server.query("CREATE ROLE ann LOGIN PASSWORD 'pw-ann'");
  });
  after(() => server[Symbol.asyncDispose]());

  test("a server that meets the demands is taken", async () => {
    await server.admit("host all all 127.0.0.1/32 scram-sha-256");
    await logIn(server.port, "require_auth=scram-sha-256");
    await logIn(server.port, "sslmode=require&require_auth=scram-sha-256&channel_binding=require");
    await logIn(server.port, "sslmode=require&ssl_min_protocol_version=TLSv1.3");
  });

  test("a server that lets everybody in is no server that knows the password", async () => {
    await server.admit("host all all 127.0.0.1/32 trust");
    await logIn(server.port, "require_auth=none,md5");
    await assert.rejects(
      logIn(server.port, "require_auth=scram-sha-256"),
      rejected(/^connection_url: the server does not request a password, which require_auth does not allow$/),
    );
    await assert.rejects(
      logIn(server.port, "sslmode=require&channel_binding=require"),
      rejected(/does not bind the login to its certificate/),
    );
  });

  test("sslmode=prefer takes a server that admits logins without TLS alone", async () => {
    await server.admit("hostnossl all all 127.0.0.1/32 scram-sha-256");
    await logIn(server.port, "");
    await logIn(server.port, "sslmode=prefer");
    await assert.rejects(logIn(server.port, "sslmode=require"), rejected(/no pg_hba\.conf entry/));
  });

  test("a server that admits nobody is asked for the reason once", async () => {
    await server.admit();
    await assert.rejects(logIn(server.port, ""), rejected(/no pg_hba\.conf entry .*SSL encryption$/));
  });

  test("hostaddr is where the server is, and host whose certificate it has", async () => {
    await server.admit("host all all 127.0.0.1/32 scram-sha-256");
    const tls_ca = server.caPem;
    const words = "sslmode=verify-full&hostaddr=127.0.0.1";
    await logIn(server.port, `${words}&host=localhost`, { tls_ca });
    await assert.rejects(logIn(server.port, `${words}&host=db.example`, { tls_ca }), {
      failure: "untrusted",
    });
  });
});

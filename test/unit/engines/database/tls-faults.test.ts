// A connection whose TLS does not fit the server: said at once, with the field that mends it.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { pluginOf } from "#engines/database/plugins/all.ts";
import type { ConnectionDetails } from "#engines/database/plugins/plugin.ts";
import { SessionPool } from "#engines/database/plugins/session-pool.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { Mariadb, mariadbMissing } from "#test/databases/mariadb.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { RedisServer, redisMissing } from "#test/databases/redis.ts";

/** Of the 30 s that a connection may take. */
const TIME_MS = 30_000;
const SOON_MS = 10_000;

interface Server extends AsyncDisposable {
  readonly port: number;
  readonly caPem: string;
  readonly config: Readonly<Record<string, string | number>>;
}

interface Fault<S> {
  readonly of: string;
  readonly details: (server: S) => ConnectionDetails;
  readonly said: RegExp;
}

async function rejection(server: Server, changes: ConnectionDetails): Promise<Error> {
  const { plugin_name: type, password: _known, ...details } = server.config;
  const plugin = pluginOf(String(type));
  const settings = plugin.settingsOf({ ...details, ...changes });
  const places = [0, 1].flatMap((at) =>
    ["127.0.0.1", "127.0.0.2"].map((host) => `tcp://${host}:${server.port + at}`),
  );
  const pool = new SessionPool({
    clock: { wallMs: Date.now, pause: async () => {} },
    egress: connectOnlyTo(places),
    connect: (line) => plugin.connect(settings, "root-pw", line),
    maxIdle: 1,
    maxLifetimeMs: 0,
  });
  const time = { signal: AbortSignal.timeout(SOON_MS), remainingMs: () => TIME_MS };
  const work = async () => {};
  return pool.use(time, work).then(
    () => assert.fail("it connects"),
    (error: Error) => error,
  );
}

function faultsOf<S extends Server>(
  name: string,
  { missing, start }: { missing: string | false; start: () => Promise<S> },
  faults: readonly Fault<S>[],
): void {
  describe(name, { skip: missing }, () => {
    let server: S;
    before(async () => {
      server = await start();
    });
    after(() => server[Symbol.asyncDispose]());
    for (const { of, details, said } of faults) {
      test(of, async () => assert.match((await rejection(server, details(server))).message, said));
    }
  });
}

faultsOf("Redis", { missing: redisMissing(), start: () => RedisServer.start() }, [
  {
    of: "TLS on a port without it",
    details: () => ({ tls: true }),
    said: /^host, port: cannot connect to 127\.0\.0\.1:\d+: it does not support TLS \(tls=false\)$/,
  },
  {
    of: "no TLS on a port with it",
    details: ({ tlsPort }) => ({ port: tlsPort }),
    said: /cannot connect to [^ ]+: it closed the connection; it may require TLS \(tls=true\)$/,
  },
]);

const postgresql = (settings?: Record<string, string>) => ({
  missing: postgresqlMissing(),
  start: () => Postgresql.start(settings),
});
const inUrl = ({ config }: Server, query: string) => ({
  connection_url: `${config.connection_url}?${query}`,
});

faultsOf("PostgreSQL without TLS", postgresql({ ssl: "off" }), [
  {
    of: "TLS is demanded",
    details: (server) => inUrl(server, "sslmode=require"),
    said: /^connection_url: cannot connect to 127\.0\.0\.1:\d+: it does not support TLS \(sslmode=disable\)$/,
  },
]);

const mariadb = (...options: readonly string[]) => ({
  missing: mariadbMissing(),
  start: () => Mariadb.start(...options),
});

faultsOf("MariaDB without TLS", mariadb("--skip-ssl"), [
  {
    of: "TLS is demanded",
    details: (server) => inUrl(server, "tls=true"),
    said: /^connection_url: cannot connect to 127\.0\.0\.1:\d+: it does not support TLS \(tls=false\)$/,
  },
]);

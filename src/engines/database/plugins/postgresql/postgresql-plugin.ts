// PostgreSQL, and databases with its protocol.
import type { Duplex } from "node:stream";
import type { Client, DatabaseError } from "pg";
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { WatchedLogin } from "#lib/sql/postgresql-login.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  connectionFailure,
  type DatabasePlugin,
  type Line,
  LoginRejected,
  type Session,
  serverAt,
  textIn,
} from "../plugin.ts";
import { PostgresqlSession } from "./postgresql-session.ts";
import { type PostgresqlPlace, readAddress, type ServerAddress } from "./server-address.ts";

export interface PostgresqlSettings extends ServerAddress {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
  readonly hashesPasswords: boolean;
  /** Sessions for another product with PostgreSQL's protocol. Absent: PostgreSQL itself. */
  readonly sessionOf?: (client: Client) => Session;
}

/** Wrong name or password, or not allowed by pg_hba.conf. */
const LOGIN_CODES = ["28P01", "28000"];
/** pg_hba.conf allows no connections, or none over TLS. */
const NOT_ADMITTED = "28000";
/** SCRAM iterations. The driver's default limit is below some operators' scram_iterations. */
const MAX_ITERATIONS = 10_000_000;
/** The last server that responded. It is tried first, since others may not respond at all. */
const received = new WeakMap<PostgresqlSettings, PostgresqlPlace>();
/** The server is starting, shutting down or out of connections, or a pooler cannot reach it. */
const BUSY_CODES = /^(?:57P0[123]|53...|08...)$/;
/** PgBouncer has one code for all of its errors, so only the message tells a wrong login from an outage. */
const POOLER_ERROR = "08P01";
const POOLER_LOGIN = /auth(?:entication)? failed|no such user|login rejected/i;

export const postgresqlPlugin: DatabasePlugin<PostgresqlSettings> = {
  names: ["postgresql-database-plugin"],
  credentialTypes: ["password", "rsa_private_key", "client_certificate"],
  needsStatements: true,
  supportsExpiration: true,
  defaultName:
    '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 8) (.RoleName | truncate 8) (random 20) (unix_time) | truncate 63 }}',
  settingsOf(details) {
    const authentication = textIn(details, "password_authentication") || "password";
    if (authentication !== "password" && authentication !== "scram-sha-256")
      throwInvalid('password_authentication: expected "password" or "scram-sha-256"');
    if (textIn(details, "auth_type") !== "")
      throwInvalid("auth_type: cloud IAM authentication is not supported yet");
    return {
      ...readAddress(details),
      caPem: textIn(details, "tls_ca"),
      certificatePem: textIn(details, "tls_certificate"),
      keyPem: textIn(details, "private_key"),
      hashesPasswords: authentication === "scram-sha-256",
    };
  },
  serversOf: ({ places }) => places.map(serverAt),
  async connect(settings, password, line) {
    const failures: EgressError[] = [];
    const last = received.get(settings);
    for (const place of new Set([...(last ? [last] : []), ...settings.places])) {
      try {
        const session = await connectTo({ ...settings, place }, password, line);
        received.set(settings, place);
        return session;
      } catch (error) {
        // The response of one server also applies to the others.
        if (!(error instanceof EgressError)) throw error;
        failures.push(error);
      }
    }
    const [first] = failures;
    if (first && failures.length === 1) throw first;
    throw new EgressError("unreachable", failures.map(({ message }) => message).join("; "), {
      cause: first,
    });
  },
};

interface OneServer extends PostgresqlSettings {
  readonly place: PostgresqlPlace;
}

async function connectTo(server: OneServer, password: string, line: Line): Promise<Session> {
  const { sslMode } = server;
  if (sslMode === "disable") return logIn(server, password, line, false);
  const isPlainAllowed = sslMode === "prefer" || sslMode === "allow";
  try {
    return await logIn(server, password, line, true);
  } catch (error) {
    if (isPlainAllowed && (error instanceof NoTls || isNotAdmitted(error))) {
      return logIn(server, password, line, false).catch((second: unknown) => {
        // If both attempts are denied, the first error explains why.
        throw isNotAdmitted(second) && !(error instanceof NoTls) ? error : second;
      });
    }
    throw error instanceof NoTls
      ? connectionFailure(new Error("it does not support TLS (sslmode=disable)"), nameOf(server))
      : error;
  }
}

function isNotAdmitted(error: unknown): boolean {
  const cause =
    error instanceof LoginRejected ? (error.cause as Partial<DatabaseError> | undefined) : undefined;
  return cause?.code === NOT_ADMITTED;
}

class NoTls extends Error {}

async function logIn(server: OneServer, given: string, line: Line, isSecure: boolean): Promise<Session> {
  const { place, username, database, parameters, connectMs = Math.ceil(line.remainingMs()) } = server;
  const { Client } = await import("pg");
  const watched = new WatchedLogin(server.requirements, LoginRejected);
  const client = new Client({
    // The driver falls back to environment variables for missing values.
    host: place.certifiedName ?? ("path" in place ? "localhost" : place.host),
    port: "path" in place ? 0 : place.port,
    user: username,
    password: () => {
      watched.requireAllowed();
      return server.password ?? given;
    },
    ...{ scramMaxIterations: MAX_ITERATIONS },
    enableChannelBinding: isSecure && server.requirements.bindsChannel,
    database,
    ssl: isSecure && tlsOf(server),
    application_name: "coffer",
    ...(parameters.options !== undefined && { options: parameters.options }),
    connectionTimeoutMillis: connectMs,
    stream: () => line.open(place) as Duplex,
  });
  // The socket detects the loss of an idle session.
  client.on("error", () => {});
  watched.watch(client.connection);
  try {
    await client.connect();
    watched.requireAllowed(true);
    await prepare(client as Client, server);
  } catch (error) {
    client.end().catch(() => {});
    throw failureOf(error, server);
  }
  return server.sessionOf?.(client as Client) ?? new PostgresqlSession(client as Client, server);
}

async function prepare(client: Client, server: OneServer): Promise<void> {
  const { options: _, ...parameters } = server.parameters;
  for (const parameter of Object.entries(parameters))
    await client.query("SELECT set_config($1, $2, false)", parameter);
  if (server.sessionOf) return;
  // Runs last, to override the URL's parameters: value quoting depends on the first setting.
  await client.query("SET standard_conforming_strings = on; SET timezone = 'UTC'");
  if (!server.needsPrimary) return;
  const { rows } = await client.query<{ transaction_read_only: string }>("SHOW transaction_read_only");
  if (rows[0]?.transaction_read_only !== "on") return;
  throw new EgressError("unreachable", `connection_url: ${nameOf(server).address} is a standby`);
}

function tlsOf({ caPem, certificatePem, keyPem, sslMode, requirements }: PostgresqlSettings): object {
  return {
    ...(requirements.minTls && { minVersion: requirements.minTls }),
    ...(requirements.maxTls && { maxVersion: requirements.maxTls }),
    ...(caPem !== "" && trustOnly(caPem)),
    ...(certificatePem !== "" && { cert: cleanPem(certificatePem), key: cleanPem(keyPem) }),
    // As in libpq, `require` verifies the certificate if a CA is configured.
    rejectUnauthorized: sslMode.startsWith("verify") || (sslMode === "require" && caPem !== ""),
    ...(sslMode !== "verify-full" && { checkServerIdentity: () => undefined }),
  };
}

function nameOf({ place }: OneServer): Parameters<typeof connectionFailure>[1] {
  const address = "path" in place ? place.path : `${place.host}:${place.port}`;
  return { field: "connection_url", address, authorities: "tls_ca" };
}

function failureOf(error: unknown, server: OneServer): Error {
  if (error instanceof EgressError || error instanceof LoginRejected) return error;
  const { code = "", message } = error as Partial<DatabaseError>;
  if (message === "The server does not support SSL connections") return new NoTls(message);
  // The driver has no password to send.
  if (message?.includes("client password must be"))
    return new LoginRejected("password: the server requires one, but none is set", { cause: error });
  if (LOGIN_CODES.includes(code) || (code === POOLER_ERROR && POOLER_LOGIN.test(message ?? "")))
    return new LoginRejected(`username, password: the server rejected the login: ${message}`, {
      cause: error,
    });
  if (BUSY_CODES.test(code)) {
    const { address } = nameOf(server);
    return new EgressError("unreachable", `connection_url: ${address} reports: ${message}`, {
      cause: error,
    });
  }
  // An SQLSTATE code means that the server responded, for example "no such database".
  if (/^[0-9A-Z]{5}$/.test(code) && "severity" in (error as object))
    return new RejectedCallError("refused", `connection_url: the server reports: ${message}`, {
      cause: error,
    });
  return connectionFailure(error, nameOf(server));
}

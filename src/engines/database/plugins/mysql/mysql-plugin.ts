// MySQL and MariaDB. The driver is loaded with the first connection, since few clusters need it.
import type { Connection, QueryError } from "mysql2/promise";
import { cleanPem } from "#lib/base/pem.ts";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { mysqlAuthPlugins } from "#lib/crypto/mysql-auth-plugins.ts";
import { MYSQL_OPTIONS, namedForMysql } from "#lib/sql/mysql-driver.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type ConnectionDetails,
  connectionFailure,
  type DatabasePlugin,
  type Line,
  LoginRejected,
  serverAt,
  textIn,
} from "../plugin.ts";
import { createdHosts } from "./account-hosts.ts";
import { MysqlSession } from "./mysql-session.ts";
import { ignoredRestriction, readAddress, type ServerAddress } from "./server-address.ts";
import { prepareSession } from "./session-variables.ts";

interface MysqlSettings extends ServerAddress {
  readonly caPem: string;
  /** Certificate and key. */
  readonly pairPem: string;
  readonly serverName: string;
  readonly isUnverified: boolean;
}

/** Access denied, by password, host or plugin. */
const LOGIN_ERRORS = [1045, 1130, 1698, 1251];
/** Too many connections, globally or for this account, shutting down, or out of a proxy's reach. */
const BUSY_ERRORS = [1040, 1053, 1203, 1226, 1927, 2002, 2003, 2006, 2013, 9001, 9002];
const NO_TLS = "HANDSHAKE_NO_SSL_SUPPORT";
const WANTS_CLEAR_PASSWORD = "MYSQL_CLEAR_PASSWORD_NOT_ENABLED";
/** The driver's error for an unknown authentication plugin. */
const UNKNOWN_METHOD = /unknown plugin (\w+)/;

function mysql(names: readonly string[], defaultName: string): DatabasePlugin<MysqlSettings> {
  return {
    names,
    credentialTypes: ["password", "rsa_private_key", "client_certificate"],
    needsStatements: true,
    supportsExpiration: false,
    defaultName,
    settingsOf,
    ignoredRestriction,
    scopesOf: createdHosts,
    serversOf: ({ place }) => [serverAt(place)],
    async connect(settings, password, line) {
      try {
        return await logIn(settings, password, line);
      } catch (error) {
        const isPlain = settings.tls === "preferred" && (error as QueryError).code === NO_TLS;
        if (!isPlain) throw failureOf(error, settings);
      }
      try {
        return await logIn({ ...settings, tls: "off" }, password, line);
      } catch (error) {
        throw failureOf(error, settings);
      }
    },
  };
}

export const mysqlPlugin = mysql(
  ["mysql-database-plugin"],
  '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 10) (.RoleName | truncate 10) (random 20) (unix_time) | truncate 32 }}',
);

/** Servers before MySQL 5.7 limit names to 16 characters. */
export const oldMysqlPlugin = mysql(
  ["mysql-legacy-database-plugin", "mysql-aurora-database-plugin", "mysql-rds-database-plugin"],
  '{{ printf "v-%s-%s-%s" (.RoleName | truncate 4) (random 20) | truncate 16 }}',
);

function settingsOf(details: ConnectionDetails): MysqlSettings {
  return {
    ...readAddress(details),
    caPem: textIn(details, "tls_ca"),
    pairPem: textIn(details, "tls_certificate_key"),
    serverName: textIn(details, "tls_server_name"),
    isUnverified: details.tls_skip_verify === true,
  };
}

async function logIn(settings: MysqlSettings, given: string, line: Line): Promise<MysqlSession> {
  const { place, username, database, tls, serverName } = settings;
  const { createConnection } = await import("mysql2/promise");
  const password = settings.password ?? given;
  const certifiedName = serverName || ("path" in place ? "localhost" : place.host);
  const connection: Connection = await createConnection({
    user: username,
    password,
    ...(database !== "" && { database }),
    // Informational only: the supplied socket is already bound to its address.
    host: certifiedName,
    ...("path" in place && { socketPath: place.path }),
    stream: () => namedForMysql(line.open(place), certifiedName),
    ...(tls !== "off" && { ssl: tlsOf(settings) }),
    authPlugins: mysqlAuthPlugins(password),
    enableCleartextPlugin: settings.sendsClearPassword,
    ...MYSQL_OPTIONS,
    connectTimeout: Math.max(1, Math.floor(line.remainingMs())),
  });
  // The socket detects the loss of an idle session.
  connection.on("error", () => {});
  const wait = Math.max(1, Math.ceil(line.remainingMs() / 1000));
  return new MysqlSession(connection, await prepareSession(connection, settings.variables ?? [], wait));
}

function tlsOf({ tls, caPem, pairPem, isUnverified }: MysqlSettings): object {
  const isVerified = tls === "on" && !isUnverified;
  return {
    ...(caPem !== "" && { ca: trustAnchors(caPem) }),
    ...(pairPem !== "" && { cert: cleanPem(pairPem), key: cleanPem(pairPem) }),
    rejectUnauthorized: isVerified,
    verifyIdentity: isVerified,
  };
}

function failureOf(error: unknown, { place }: MysqlSettings): Error {
  if (error instanceof RejectedCallError) return error;
  const { errno = 0, code, sqlState, message } = error as Partial<QueryError & { sqlState: string }>;
  if (LOGIN_ERRORS.includes(errno))
    return new LoginRejected(`username, password: the server rejected the login: ${message}`, {
      cause: error,
    });
  const method = UNKNOWN_METHOD.exec(message ?? "")?.[1];
  if (method) {
    return new LoginRejected(
      `username: the account logs in with ${method}, which Coffer does not support: set another plugin for it, such as caching_sha2_password or ed25519`,
      { cause: error },
    );
  }
  if (code === WANTS_CLEAR_PASSWORD) {
    return new LoginRejected(
      "connection_url: the server requires the password in clear text: add allowCleartextPasswords=true and tls=true",
      { cause: error },
    );
  }
  const address = "path" in place ? place.path : `${place.host}:${place.port}`;
  if (BUSY_ERRORS.includes(errno)) {
    return new EgressError("unreachable", `connection_url: ${address} reports: ${message}`, {
      cause: error,
    });
  }
  if (sqlState !== undefined)
    return new RejectedCallError("refused", `connection_url: the server reports: ${message}`, {
      cause: error,
    });
  const reason = code === NO_TLS ? new Error("it does not support TLS (tls=false)") : error;
  return connectionFailure(reason, { field: "connection_url", address, authorities: "tls_ca" });
}

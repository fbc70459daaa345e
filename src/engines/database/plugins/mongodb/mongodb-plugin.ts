// MongoDB. The driver is loaded with the first connection, since few clusters need it.
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type ConnectionDetails,
  connectionFailure,
  type DatabasePlugin,
  decodedPart,
  type Line,
  LoginRejected,
  type LoginTemplate,
  loginOf,
  textIn,
} from "../plugin.ts";
import {
  type DriverConnection,
  type DriverSettings,
  type HostAddress,
  openConnection,
  readDriverSettings,
} from "./driver-connection.ts";
import { createdDatabases, MongodbSession, readWriteConcern, type WriteConcern } from "./mongodb-session.ts";
import { driverQuery, shownOption, unknownOptions } from "./url-options.ts";

interface MongodbSettings extends MongodbAddress {
  readonly caPem: string;
  /** Certificate and key, for TLS. Without a password, they also authenticate. */
  readonly pairPem: string;
  readonly writeConcern: WriteConcern | undefined;
}

/** AuthenticationFailed, and the code that hosted servers return instead. */
const LOGIN_CODES = [18, 8000];
const DNS_QUERIES = ["querySrv", "queryTxt"];
const ESCAPED = /%[0-9a-f]{2}/i;

export const mongodbPlugin: DatabasePlugin<MongodbSettings> = {
  names: ["mongodb-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: true,
  hasLiteralStatements: true,
  supportsExpiration: false,
  defaultName:
    '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) | replace "." "-" | truncate 100 }}',
  settingsOf: (details) => ({
    ...readAddress(details),
    caPem: textIn(details, "tls_ca"),
    pairPem: textIn(details, "tls_certificate_key"),
    writeConcern: readWriteConcern(textIn(details, "write_concern")),
  }),
  scopesOf: createdDatabases,
  serversOf: ({ hosts }) => hosts.split(","),
  async connect(settings, given, line) {
    const password = settings.password ?? given;
    try {
      return await logIn(settings, password, line);
    } catch (error) {
      // Vault inserts the password into the URL verbatim, so migrated passwords may be escaped.
      if (!(error instanceof LoginRejected) || !ESCAPED.test(password)) throw error;
      return logIn(settings, unescaped(password), line);
    }
  },
};

async function logIn(settings: MongodbSettings, password: string, line: Line): Promise<MongodbSession> {
  const driver = await driverSettingsOf(settings, password);
  const connection = await primaryOf(driver, settings, line);
  const { username, writeConcern } = settings;
  const ownDatabase = driver.credentials?.source || "admin";
  const database = databaseIn(settings.url) || "admin";
  return new MongodbSession(connection, { ownName: username, ownDatabase, database, writeConcern });
}

async function driverSettingsOf(settings: MongodbSettings, password: string): Promise<DriverSettings> {
  const { url, username, caPem, pairPem } = settings;
  const hasPassword = username !== "" && password !== "" && !/[?&]authMechanism=MONGODB-X509/i.test(url);
  const isByCertificate = pairPem !== "" && !hasPassword;
  const options = {
    ...(caPem !== "" && { tls: true, ...trustOnly(caPem) }),
    ...(pairPem !== "" && { tls: true, cert: cleanPem(pairPem), key: cleanPem(pairPem) }),
    ...(username !== "" && { auth: { username, password: isByCertificate ? "" : password } }),
    ...(isByCertificate && { authMechanism: "MONGODB-X509" as const }),
    appName: "coffer",
  };
  const [unknown] = await unknownOptions(url);
  if (unknown !== undefined)
    throw new RejectedCallError("refused", `connection_url: ${shownOption(unknown)} is not supported`);
  try {
    return await readDriverSettings({ url, options });
  } catch (error) {
    const { message, syscall, code } = error as Error & { syscall?: string; code?: string };
    // Even a missing SRV record is an outage, as a missing address is for any other host.
    if (syscall !== undefined && DNS_QUERIES.includes(syscall)) {
      const reason = `connection_url: cannot resolve the name of ${settings.hosts} (${syscall} ${code})`;
      throw new EgressError("unreachable", reason, { cause: error });
    }
    throw new RejectedCallError("refused", `connection_url: ${message}`, { cause: error });
  }
}

/** Only the primary of a replica set accepts changes. Each member knows which one that is. */
async function primaryOf(
  driver: DriverSettings,
  settings: MongodbSettings,
  line: Line,
): Promise<DriverConnection> {
  const failures: Error[] = [];
  const places = [...driver.hosts];
  const tried = new Set<string>();
  for (let place = places.shift(); place; place = places.shift()) {
    const name = nameOf(place);
    if (tried.has(name)) continue;
    tried.add(name);
    try {
      const connection = await openConnection(driver, place, line.open);
      const { isWritablePrimary, primary } = connection.hello;
      if (isWritablePrimary) return connection;
      connection.destroy();
      if (typeof primary === "string") places.unshift(addressOf(primary));
      failures.push(new EgressError("unreachable", `connection_url: ${name} is a secondary`));
    } catch (error) {
      const failure = failureOf(error, { name, line, isSecured: settings.url.includes("tls=true") });
      if (!(failure instanceof EgressError)) throw failure;
      failures.push(failure);
    }
  }
  const [first] = failures;
  if (first && failures.length === 1) throw first;
  const reasons = failures.map(({ message }) => message).join("; ");
  throw new EgressError("unreachable", reasons, { cause: first });
}

function addressOf(member: string): HostAddress {
  const at = member.lastIndexOf(":");
  return { host: member.slice(0, at).replace(/^\[|\]$/g, ""), port: Number(member.slice(at + 1)) };
}

function nameOf({ host, port, socketPath }: HostAddress): string {
  return socketPath ?? `${host}:${port}`;
}

function databaseIn(url: string): string {
  return decodeURIComponent(/^[a-z+]+:\/\/[^/]+\/([^?]*)/.exec(url)?.[1] ?? "");
}

function unescaped(password: string): string {
  try {
    return decodeURIComponent(password);
  } catch {
    return password;
  }
}

function failureOf(
  error: unknown,
  { name, line, isSecured }: { name: string; line: Line; isSecured: boolean },
): Error {
  const { message, code, cause } = error as Error & { code?: unknown };
  if ((error as Error).name === "MongoServerError") {
    return LOGIN_CODES.includes(Number(code))
      ? new LoginRejected(`username, password: the server rejected the login: ${message}`, { cause: error })
      : new RejectedCallError("refused", `connection_url: the server reports: ${message} (${code})`, {
          cause: error,
        });
  }
  const reason = line.fault ?? cause ?? error;
  const isCut = /closed|disconnected|ECONNRESET/.test(`${(reason as Error).message}`);
  const advice = isSecured ? "it may not support TLS (tls=false)" : "it may require TLS (tls=true)";
  return connectionFailure(isCut ? new Error(`it closed the connection; ${advice}`) : reason, {
    field: "connection_url",
    address: name,
    authorities: "tls_ca",
  });
}

interface MongodbAddress extends LoginTemplate {
  /** Without name and password. */
  readonly url: string;
  /** The servers, as shown in errors. */
  readonly hosts: string;
}

const FORM =
  /^(?<scheme>mongodb(?:\+srv)?):\/\/(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?(?<hosts>[^/?@]+)(?<rest>(?:\/[^?]*)?(?:\?.*)?)$/;

function readAddress(details: ConnectionDetails): MongodbAddress {
  const written = textIn(details, "connection_url");
  if (written === "") throwInvalid("connection_url cannot be empty");
  const { scheme, user, password, hosts, rest = "" } = FORM.exec(written)?.groups ?? {};
  if (!scheme || !hosts) {
    throwInvalid("connection_url: expected mongodb://{{username}}:{{password}}@host:27017/admin");
  }
  const [path = "", query = ""] = rest.split(/\?(.*)/);
  const options = driverQuery(query);
  return {
    ...loginOf(details, { username: decodedPart(user), password: decodedPart(password) }),
    url: `${scheme}://${hosts}${path || "/"}${options && `?${options}`}`,
    hosts,
  };
}

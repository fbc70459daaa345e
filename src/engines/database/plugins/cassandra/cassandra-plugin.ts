// Apache Cassandra. The driver is loaded with the first connection, since few clusters need it.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, type SocketTls } from "#sdk/logical/egress.ts";
import { STANDARD_SQL } from "../../statements/sql-syntaxes.ts";
import { readPemBundle } from "../pem-bundle.ts";
import {
  connectionFailure,
  type DatabasePlugin,
  type Line,
  LoginRejected,
  type NewAccount,
  type Session,
  textIn,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";
import { oneByOne, StatementSession } from "../statement-session.ts";
import { DriverConnection } from "./driver-connection.ts";

interface CassandraSettings {
  readonly hosts: readonly string[];
  readonly port: number;
  readonly username: string;
  readonly tls: SocketTls | undefined;
  readonly consistency: number;
}

const DEFAULT_PORT = 9042;
/** Indexed by protocol number. */
const CONSISTENCIES = [
  ...["ANY", "ONE", "TWO", "THREE", "QUORUM", "ALL"],
  ...["LOCAL_QUORUM", "EACH_QUORUM", "SERIAL", "LOCAL_SERIAL", "LOCAL_ONE"],
];

export const cassandraPlugin: DatabasePlugin<CassandraSettings> = {
  names: ["cassandra-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: false,
  supportsExpiration: false,
  defaultName:
    '{{ printf "v_%s_%s_%s_%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) | truncate 100 | replace "-" "_" | lowercase }}',
  settingsOf(details) {
    const hosts = textIn(details, "hosts")
      .split(",")
      .map((host) => host.trim())
      .filter((host) => host !== "");
    const username = textIn(details, "username");
    if (hosts.length === 0) throwInvalid("hosts cannot be empty");
    if (username === "") throwInvalid("username cannot be empty");
    const consistency = CONSISTENCIES.indexOf(textIn(details, "consistency").toUpperCase() || "QUORUM");
    if (consistency < 0) throwInvalid(`consistency: expected one of ${CONSISTENCIES.join(", ")}`);
    const bundle = readPemBundle(details);
    const certifiedName = textIn(details, "tls_server_name");
    const tls = { caPem: "", ...bundle, certifiedName, isUnverified: details.insecure_tls === true };
    return {
      hosts,
      port: Number(details.port) || DEFAULT_PORT,
      username,
      tls: details.tls === true || bundle ? tls : undefined,
      consistency,
    };
  },
  serversOf: ({ hosts }) => hosts,
  async connect(settings, password, line) {
    let failure: unknown;
    for (const host of settings.hosts) {
      try {
        return await connectTo(host, settings, password, line);
      } catch (error) {
        if (!(error instanceof EgressError)) throw error;
        failure ??= error;
      }
    }
    throw failure;
  },
};

async function connectTo(
  written: string,
  { port: usual, username, tls, consistency }: CassandraSettings,
  password: string,
  line: Line,
): Promise<Session> {
  const [, host = written, port = usual] = /^([^:]+):(\d+)$/.exec(written) ?? [];
  const address = `${host}:${port}`;
  try {
    const openSocket = () => line.open({ host, port: Number(port), tls });
    const login = { username, password, address, consistency };
    const event = tls ? "secureConnect" : "connect";
    return new CassandraSession(await DriverConnection.open(login, openSocket, event));
  } catch (error) {
    const { name, message } = error as Error;
    if (name === "AuthenticationError") {
      throw new LoginRejected(`username, password: the server rejected the login: ${message}`, {
        cause: error,
      });
    }
    if (name === "ResponseError")
      throw new RejectedCallError("refused", `hosts: ${address} reports: ${message}`);
    const place = { field: "hosts, port", address, authorities: "pem_bundle" };
    throw connectionFailure(line.fault ?? error, place);
  }
}

const USUAL = {
  syntax: STANDARD_SQL,
  create: ["CREATE USER '{{username}}' WITH PASSWORD '{{password}}' NOSUPERUSER"],
  lock: ["ALTER ROLE '{{username}}' WITH LOGIN = false"],
  drop: ["DROP USER IF EXISTS '{{username}}'"],
  setPassword: ["ALTER USER '{{username}}' WITH PASSWORD '{{password}}'"],
};
/** Unavailable or bootstrapping, so the write was not attempted (native protocol v5 §9). */
const NOT_NOW = [0x1000, 0x1002];
/** Bad credentials, syntax error, unauthorized, invalid, configuration error, already exists. */
const REJECTED = [0x0100, 0x2000, 0x2100, 0x2200, 0x2300, 0x2400];

class CassandraSession extends StatementSession {
  readonly #connection: DriverConnection;

  constructor(connection: DriverConnection) {
    super(USUAL);
    this.#connection = connection;
  }

  override async create(account: NewAccount): Promise<void> {
    const { username } = account;
    // Cassandra 5 fails to escape the quote when it drops the user, so the user would remain.
    if (username.includes("'")) throwInvalid("username_template: names in Cassandra must not contain '");
    if (await this.exists(username))
      throw new RejectedCallError("taken", `the user ${JSON.stringify(username)} already exists`);
    await super.create(account);
  }

  async exists(username: string): Promise<boolean> {
    return (await this.names()).includes(username);
  }

  async names(): Promise<readonly string[]> {
    // `LIST USERS` omits locked accounts.
    return (await this.#execute("username", "LIST ROLES")).map(String);
  }

  protected execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    return oneByOne(statements, (statement) => this.#execute(field, statement, secret));
  }

  async #execute(field: string, statement: string, secret = ""): Promise<unknown[]> {
    try {
      return await this.#connection.query(statement);
    } catch (error) {
      const { name, message, code = 0 } = error as Error & { code?: number };
      if (name !== "ResponseError") throw error;
      const report = `${field}: the database reports: ${withoutSecrets(message, [secret])} (0x${code.toString(16)})`;
      if (NOT_NOW.includes(code)) throw new EgressError("busy", report, { cause: error });
      if (!REJECTED.includes(code)) throw unknownOutcome(report);
      throw new RejectedCallError("refused", report, { cause: error });
    }
  }
}

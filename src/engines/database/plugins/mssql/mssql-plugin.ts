// Microsoft's SQL Server, and Azure SQL. The driver is loaded with the first connection.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { fillEach, fillStatement, type StatementValues } from "../../statements/fill-statement.ts";
import { TRANSACT } from "../../statements/sql-syntaxes.ts";
import {
  connectionFailure,
  type DatabasePlugin,
  type Line,
  LoginRejected,
  textIn,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";
import { StatementSession } from "../statement-session.ts";
import { DriverConnection } from "./driver-connection.ts";
import { ignoredRestriction, readAddress, type ServerAddress } from "./server-address.ts";

interface MssqlSettings {
  readonly address: ServerAddress;
  readonly caPem: string;
  readonly isContained: boolean;
}

export const mssqlPlugin: DatabasePlugin<MssqlSettings> = {
  names: ["mssql-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: true,
  supportsExpiration: false,
  defaultName:
    '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 20) (.RoleName | truncate 20) (random 20) (unix_time) | truncate 128 }}',
  ignoredRestriction,
  settingsOf: (details) => ({
    address: readAddress(details),
    caPem: textIn(details, "tls_ca"),
    isContained: details.contained_db === true,
  }),
  serversOf: ({ address }) => [address.host],
  async connect({ address, caPem, isContained }, given, line) {
    const login = { address, password: address.password ?? given, caPem, timeoutMs: line.remainingMs() };
    try {
      return new MssqlSession(await DriverConnection.open(login, line.open), isContained);
    } catch (error) {
      throw failureOf(error, address, line);
    }
  },
};

function failureOf(error: unknown, { host, port, encryption }: ServerAddress, line: Line): Error {
  const { code, message, cause, isTransient } = error as Error & { code?: string; isTransient?: boolean };
  if (isTransient) {
    const report = `connection_url: ${host}:${port} reports: ${message}`;
    return new EgressError("unreachable", report, { cause: error });
  }
  if (code === "ELOGIN")
    return new LoginRejected(`username, password: the server rejected the login: ${message}`, {
      cause: error,
    });
  if (error instanceof EgressError) return error;
  if (code === "EENCRYPT") {
    const advice =
      encryption === "off" ? "requires TLS (encrypt=true)" : "does not support TLS (encrypt=disable)";
    return new RejectedCallError("refused", `connection_url: the server ${advice}`, { cause: error });
  }
  return connectionFailure(line.fault ?? cause ?? error, {
    field: "connection_url",
    address: `${host}:${port}`,
    authorities: "tls_ca",
  });
}

const LOGINS = "master.sys.server_principals";
const USERS = "sys.database_principals";
/** Lists login, database and user. Azure lacks it, so only the current database is queried there. */
const USERS_EVERYWHERE = "EXEC master.dbo.sp_msloginmappings N'{{name}}'";
const USERS_HERE = `SELECT l.name, DB_NAME(), u.name FROM sys.server_principals l JOIN ${USERS} u ON l.sid = u.sid WHERE l.name = N'{{name}}'`;
/** learn.microsoft.com/en-us/sql/relational-databases/errors-events/database-engine-events-and-errors */
const EXISTS = [15_023, 15_025];
/** The database is read-only, a secondary, shutting down or out of resources. */
const NOT_NOW = [976, 978, 3906, 6005, 10_928, 10_929, 40_197, 40_501, 40_613];
/** Higher severities are failures of the server or the connection, not of the statement. */
const MAX_USER_SEVERITY = 16;

class MssqlSession extends StatementSession {
  readonly #connection: DriverConnection;
  readonly #isContained: boolean;

  constructor(connection: DriverConnection, isContained: boolean) {
    const kind = isContained ? "USER" : "LOGIN";
    const lock = [isContained ? "REVOKE CONNECT FROM [{{name}}]" : "ALTER LOGIN [{{name}}] DISABLE"];
    super({
      syntax: TRANSACT,
      lock,
      setPassword: [`ALTER ${kind} [{{username}}] WITH PASSWORD = '{{password}}'`],
    });
    this.#connection = connection;
    this.#isContained = isContained;
  }

  async exists(username: string): Promise<boolean> {
    const list = this.#isContained ? USERS : LOGINS;
    const rows = await this.#ask("username", `SELECT name FROM ${list} WHERE name = N'{{name}}'`, {
      name: username,
    });
    return rows.length > 0;
  }

  async names(): Promise<readonly string[]> {
    const rows = await this.#query("username", `SELECT name FROM ${this.#isContained ? USERS : LOGINS}`);
    return rows.map(([name]) => String(name));
  }

  /** Errors are ignored if the account was dropped, since other objects may already be gone. */
  override async drop(username: string, statements: readonly string[]): Promise<undefined> {
    const isVisible = await this.exists(username);
    const field = "revocation_statements";
    const own = statements.flatMap((statement) => fillEach(statement, this.valuesOf(username), TRANSACT));
    const rejections: RejectedCallError[] = [];
    for (const statement of own.length > 0 ? own : await this.#removalOf(username, isVisible)) {
      await this.#query(field, statement).catch((error: unknown) => {
        if (!(error instanceof RejectedCallError)) throw error;
        rejections.push(error);
      });
    }
    await this.#connection.reset();
    const [first] = rejections;
    if (first && (!isVisible || (await this.exists(username)))) throw first;
  }

  /** Finds the login's sessions and its users in all databases. */
  async #removalOf(username: string, isVisible: boolean): Promise<string[]> {
    const values = { name: username };
    const fill = (statement: string, more: StatementValues = {}) =>
      fillStatement(statement, { ...values, ...more }, TRANSACT);
    // A role can create a user without a login even if `contained_db` is not set.
    if (this.#isContained || !isVisible) return [fill("DROP USER IF EXISTS [{{name}}]")];
    const field = "revocation_statements";
    const sessions = await this.#ask(
      field,
      "SELECT session_id FROM sys.dm_exec_sessions WHERE login_name = N'{{name}}'",
      values,
    );
    const mappings = await this.#ask(field, USERS_EVERYWHERE, values).catch((error: unknown) => {
      if (!(error instanceof RejectedCallError)) throw error;
      return this.#ask(field, USERS_HERE, values);
    });
    const users = mappings.filter(([, database, user]) => database && user);
    return [
      ...sessions.map(([id]) => `KILL ${Number(id)}`),
      ...users.map(([, database, user]) =>
        fill("USE [{{database}}]; DROP USER IF EXISTS [{{user}}]", {
          database: String(database),
          user: String(user),
        }),
      ),
      fill("DROP LOGIN [{{name}}]"),
    ];
  }

  /** Executes all of them or none. */
  protected async execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    await this.#connection.begin();
    try {
      for (const statement of statements) await this.#query(field, statement, secret);
    } catch (error) {
      // Closing the session rolls back any transaction that is still open.
      await this.#connection.rollback().catch(() => {});
      throw error;
    }
    await this.#connection.commit();
    await this.#connection.reset();
  }

  #ask(field: string, statement: string, values: StatementValues): Promise<unknown[][]> {
    return this.#query(field, fillStatement(statement, values, TRANSACT));
  }

  async #query(field: string, text: string, secret = ""): Promise<unknown[][]> {
    try {
      return await this.#connection.query(text);
    } catch (error) {
      throw rejectionOf(error, field, secret);
    }
  }
}

function rejectionOf(error: unknown, field: string, secret: string): unknown {
  const { number, message, class: severity = 0 } = error as Error & { number?: number; class?: number };
  if (number === undefined) return error;
  const report = `${field}: the database reports: ${withoutSecrets(message, [secret])} (${number})`;
  if (NOT_NOW.includes(number)) return new EgressError("busy", report, { cause: error });
  if (severity > MAX_USER_SEVERITY) return unknownOutcome(report);
  return new RejectedCallError(EXISTS.includes(number) ? "taken" : "refused", report, { cause: error });
}

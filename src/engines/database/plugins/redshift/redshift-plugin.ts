// Amazon Redshift: PostgreSQL's protocol with a different account model.

import type { Client, DatabaseError } from "pg";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { StatementValues } from "../../statements/fill-statement.ts";
import { POSTGRESQL } from "../../statements/sql-syntaxes.ts";
import { type DatabasePlugin, unknownOutcome, withoutSecrets } from "../plugin.ts";
import { type PostgresqlSettings, postgresqlPlugin } from "../postgresql/postgresql-plugin.ts";
import { provesRollback } from "../postgresql/sqlstate.ts";
import { StatementSession } from "../statement-session.ts";

export const redshiftPlugin: DatabasePlugin<PostgresqlSettings> = {
  ...postgresqlPlugin,
  names: ["redshift-database-plugin"],
  credentialTypes: ["password"],
  defaultName:
    '{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 8) (.RoleName | truncate 8) (random 20) (unix_time) | truncate 63 | lowercase }}',
  settingsOf: (details) => ({
    ...postgresqlPlugin.settingsOf(details),
    sessionOf: (client) => new RedshiftSession(client),
  }),
};

const USUAL = {
  syntax: POSTGRESQL,
  lock: [`ALTER USER "{{name}}" PASSWORD DISABLE`],
  setPassword: [`ALTER USER "{{name}}" WITH PASSWORD '{{password}}'`],
  extend: [`ALTER USER "{{name}}" VALID UNTIL '{{expiration}}'`],
};
/** Schemas in which the user has privileges. */
const SCHEMAS = "SELECT DISTINCT table_schema FROM information_schema.role_column_grants WHERE grantee = $1";
const SESSIONS = "SELECT process FROM stv_sessions WHERE user_name = $1";
/** Serverless and Multi-AZ deployments deny the STV tables. */
const SYS_SESSIONS =
  "SELECT session_id AS process FROM sys_session_history WHERE status = 'active' AND user_id IN " +
  "(SELECT usesysid FROM pg_user WHERE usename = $1)";
const REVOCATION = "revocation_statements";
const EXISTS = "42710";
const CONFLICTS = ["40001", "40P01", "XX000"];
const MAX_TRIES = 100;
const SERIALIZATION = /^1023\b/;
/** The server is out of resources. */
const NOT_NOW = /^53...$/;

class RedshiftSession extends StatementSession {
  readonly #client: Client;

  constructor(client: Client) {
    super(USUAL);
    this.#client = client;
  }

  async exists(username: string): Promise<boolean> {
    // By default, Redshift folds even quoted names to lowercase.
    const text = "SELECT 1 FROM pg_user WHERE usename = $1 OR usename = $2";
    const { rows } = await this.#client.query(text, [username, username.toLowerCase()]);
    return rows.length > 0;
  }

  async names(): Promise<readonly string[]> {
    const { rows } = await this.#client.query<{ usename: string }>("SELECT usename FROM pg_user");
    return rows.map(({ usename }) => usename);
  }

  /** Every error has the code of a conflict, so one for a missing user would be retried. */
  override async lock(username: string): Promise<boolean> {
    return (await this.exists(username)) && super.lock(username);
  }

  /** A rejected cleanup matters only if it keeps the user from being dropped. */
  override async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    if (statements.length > 0) return super.drop(username, statements);
    if (!(await this.exists(username))) return undefined;
    const user = quoted(username);
    const schemas = (await this.#tried<{ table_schema: string }>(SCHEMAS, username)) ?? [];
    let rejection: unknown;
    for (const schema of new Set([...schemas.map((row) => row.table_schema), "public"])) {
      for (const right of ["ALL PRIVILEGES ON ALL TABLES IN SCHEMA", "USAGE ON SCHEMA"]) {
        const revocation = `REVOKE ${right} ${quoted(schema)} FROM ${user}`;
        await insist(() => this.#query(REVOCATION, revocation)).catch((error: unknown) => {
          rejection ??= error;
        });
      }
    }
    const sessions =
      (await this.#tried<{ process: number }>(SESSIONS, username)) ??
      (await this.#tried<{ process: number }>(SYS_SESSIONS, username));
    for (const { process } of sessions ?? []) await this.#tried("SELECT pg_terminate_backend($1)", process);
    await insist(() => this.#query(REVOCATION, `DROP USER IF EXISTS ${user}`)).catch((error: unknown) => {
      throw error instanceof RejectedCallError ? (rejection ?? error) : error;
    });
    return undefined;
  }

  /** @returns undefined if the database rejects the query */
  async #tried<Row extends object>(text: string, value: string | number): Promise<Row[] | undefined> {
    try {
      return (await this.#client.query<Row>(text, [value])).rows;
    } catch (error) {
      const failure = failureOf(error, REVOCATION, text);
      if (failure instanceof RejectedCallError) return undefined;
      throw failure;
    }
  }

  protected override async run(
    field: string,
    statements: readonly string[],
    values: StatementValues,
  ): Promise<void> {
    // Whether a backslash escapes the next character depends on the cluster's settings.
    if (Object.values(values).some((value) => value.includes("\\")))
      throwInvalid(`${field}: names and passwords in Redshift must not contain backslashes`);
    await super.run(field, statements, values);
  }

  protected async execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    await insist(async () => {
      await this.#query(field, "BEGIN");
      try {
        for (const statement of statements) await this.#query(field, statement, secret);
      } catch (error) {
        await this.#client.query("ROLLBACK").catch(() => {});
        throw error;
      }
      await this.#query(field, "COMMIT");
    });
  }

  async #query(field: string, statement: string, secret = ""): Promise<void> {
    try {
      await this.#client.query(statement);
    } catch (error) {
      throw failureOf(error, field, statement, secret);
    }
  }
}

function failureOf(error: unknown, field: string, statement: string, secret = ""): unknown {
  const { code = "", severity, message = "" } = error as Partial<DatabaseError>;
  if (severity === undefined) return error;
  const report = `${field}: the database reports: ${withoutSecrets(message, [secret])} (${code})`;
  // Redshift has one code for many ordinary errors, including serialization failures.
  const isUncommitted = statement !== "COMMIT" || SERIALIZATION.test(message);
  const isAborted = code === "XX000" && severity === "ERROR" && isUncommitted;
  if (!isAborted && !provesRollback(error as DatabaseError)) return unknownOutcome(report);
  if (NOT_NOW.test(code)) return new EgressError("busy", report, { cause: error });
  return new RejectedCallError(code === EXISTS ? "taken" : "refused", report, { cause: error });
}

/** Concurrent changes of permissions on the same schema conflict, and only one succeeds. */
async function insist(change: () => Promise<void>): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await change();
    } catch (error) {
      const { code } = ((error as Error).cause ?? {}) as Partial<DatabaseError>;
      if (tries === MAX_TRIES || !CONFLICTS.includes(code ?? "")) throw error;
    }
  }
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

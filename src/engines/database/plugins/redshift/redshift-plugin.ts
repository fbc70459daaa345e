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

  /** Revokes as much as possible before an error prevents the rest. */
  override async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    if (statements.length > 0) return super.drop(username, statements);
    if (!(await this.exists(username))) return undefined;
    const field = "revocation_statements";
    const user = quoted(username);
    const { rows } = await this.#client.query<{ table_schema: string }>(SCHEMAS, [username]);
    const schemas = new Set([...rows.map(({ table_schema: schema }) => schema), "public"]);
    let rejection: unknown;
    for (const schema of schemas) {
      for (const right of ["ALL PRIVILEGES ON ALL TABLES IN SCHEMA", "USAGE ON SCHEMA"]) {
        const revocation = `REVOKE ${right} ${quoted(schema)} FROM ${user}`;
        await insist(() => this.#query(field, revocation)).catch((error: unknown) => {
          rejection ??= error;
        });
      }
    }
    const sessions = await this.#client.query<{ process: number }>(SESSIONS, [username]);
    for (const { process } of sessions.rows)
      await this.#client.query("SELECT pg_terminate_backend($1)", [process]);
    if (rejection) throw rejection;
    await insist(() => this.#query(field, `DROP USER IF EXISTS ${user}`));
    return undefined;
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
      const { code = "", severity, message = "" } = error as Partial<DatabaseError>;
      if (severity === undefined) throw error;
      const report = `${field}: the database reports: ${withoutSecrets(message, [secret])} (${code})`;
      // Redshift has one code for many ordinary errors, including serialization failures.
      const isUncommitted = statement !== "COMMIT" || SERIALIZATION.test(message);
      const isAborted = code === "XX000" && severity === "ERROR" && isUncommitted;
      if (!isAborted && !provesRollback(error as DatabaseError)) throw unknownOutcome(report);
      if (NOT_NOW.test(code)) throw new EgressError("busy", report, { cause: error });
      throw new RejectedCallError(code === EXISTS ? "taken" : "refused", report, { cause: error });
    }
  }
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

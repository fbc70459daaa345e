// PostgreSQL accounts. Each change is sent as one message and one transaction, so it is atomic.

import type { Client, DatabaseError } from "pg";
import { scramVerifier } from "#lib/crypto/scram-verifier.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { fillEach, type StatementValues } from "../../statements/fill-statement.ts";
import { POSTGRESQL } from "../../statements/sql-syntaxes.ts";
import {
  type AccountOrigin,
  type CredentialUpdate,
  type CredentialValues,
  type Extension,
  expirationText,
  type NewAccount,
  rolledBack,
  type Session,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";
import { isConflict, provesRollback } from "./sqlstate.ts";

/**
 * Transactions fail if they write the same catalog row, as GRANT and REVOKE … ON do for their object. This
 * cluster-wide advisory lock serializes them; role and membership changes do not need it.
 */
const ONE_AT_A_TIME = "SELECT pg_advisory_xact_lock(7161970018)";
const CHANGES_OBJECTS = /\b(?:GRANT|REVOKE)\b[\s\S]*\bON\b|\bOWNED\s+BY\b|\bOWNER\s+TO\b/i;
/** Other clients may change the same rows without the lock. */
const MAX_TRIES = 5;
/** The lock only avoids conflicts, so a change goes ahead without it if a slow one holds it. */
const LOCK_WAIT_MS = 5000;
const [IN_TRANSACTION, CANCELED] = ["25001", "57014"];
const COMMITS = /^\s*(?:COMMIT|END)\b/i;

interface AccountChange {
  /** Single statements, with values filled in. */
  readonly statements: readonly string[];
  readonly remainingMs: number;
}

/** The server has executed only some of the statements. */
class PartialChange extends Error {
  override readonly cause: DatabaseError;

  constructor(cause: DatabaseError) {
    super("a part was executed");
    this.cause = cause;
  }
}

/** @throws DatabaseError for a rejection, PartialChange, or a connection error */
async function changeAccount(client: Client, change: AccountChange): Promise<void> {
  const { statements } = change;
  let lockedFrom = statements.findIndex((statement) => CHANGES_OBJECTS.test(statement));
  let hasLocks = true;
  for (let tries = 1; ; tries++) {
    const startedMs = performance.now();
    try {
      // The newline terminates a trailing comment.
      await client.query(transactionOf(change, lockedFrom).join("\n;\n"));
      return;
    } catch (thrown) {
      const error = thrown as DatabaseError;
      const hasTime = performance.now() - startedMs < change.remainingMs;
      const remedy = tries < MAX_TRIES && hasTime ? remedyFor(error, lockedFrom >= 0) : undefined;
      if (!remedy) throw finalError(error, change, tries);
      await client.query("ROLLBACK");
      if (remedy === "no transaction") return changeStepByStep(client, change);
      hasLocks &&= remedy !== "never lock";
      lockedFrom = remedy === "lock" && hasLocks ? 0 : -1;
    }
  }
}

function remedyFor(
  error: DatabaseError,
  isLocking: boolean,
): "lock" | "skip lock" | "never lock" | "no transaction" | undefined {
  if (!provesRollback(error)) return undefined;
  if (error.code === IN_TRANSACTION) return "no transaction";
  if (isConflict(error)) return "lock";
  if (!isLocking) return undefined;
  // Some compatible databases lack the function, and some administrators revoke it.
  if (/advisory/i.test(error.message)) return "never lock";
  return error.code === CANCELED ? "skip lock" : undefined;
}

/** A rollback does not undo what the statements have committed themselves. */
function finalError(error: DatabaseError, { statements }: AccountChange, tries: number): Error {
  const commitsEarly = statements.slice(0, -1).some((statement) => COMMITS.test(statement));
  const isForeign = tries === 1 && isNameTaken(error);
  return commitsEarly && provesRollback(error) && !isForeign ? new PartialChange(error) : error;
}

function isNameTaken({ code, routine }: Partial<DatabaseError>): boolean {
  return code === "42710" && routine === "CreateRole";
}

function transactionOf({ statements, remainingMs }: AccountChange, lockedFrom: number): string[] {
  const limit = (ms: number) => `SET LOCAL statement_timeout = ${timeoutOf(ms)}`;
  const lock = [limit(Math.min(LOCK_WAIT_MS, remainingMs)), ONE_AT_A_TIME, limit(remainingMs)];
  const steps = lockedFrom < 0 ? statements : statements.toSpliced(lockedFrom, 0, ...lock);
  return ["BEGIN", limit(remainingMs), ...steps, "COMMIT"];
}

/** CREATE DATABASE and similar statements cannot run in a transaction. */
async function changeStepByStep(client: Client, { statements, remainingMs }: AccountChange): Promise<void> {
  await client.query(`SET statement_timeout = ${timeoutOf(remainingMs)}`);
  for (const [at, statement] of statements.entries()) {
    try {
      await client.query(statement);
    } catch (error) {
      const isRejected = (error as Partial<DatabaseError>).severity !== undefined;
      throw isRejected && at > 0 ? new PartialChange(error as DatabaseError) : error;
    }
  }
  await client.query("RESET statement_timeout");
}

function timeoutOf(remainingMs: number): number {
  return Math.max(1, Math.floor(remainingMs));
}

const SET_PASSWORD = [`ALTER ROLE "{{username}}" WITH PASSWORD '{{password}}'`];
const EXTEND = [`ALTER ROLE "{{username}}" VALID UNTIL '{{expiration}}'`];
const LOCK = [`ALTER ROLE "{{username}}" NOLOGIN`];
const REMOVE_PASSWORD = [`ALTER ROLE "{{username}}" PASSWORD NULL`];
/** Reserved for locking an account, however long its revocation statements take. */
const LOCK_ACCOUNT_MS = 5000;
/** No account can be changed now: the server has become a standby, or has no memory or disk left. */
const UNABLE_CODES = /^(?:25006|53...)$/;
/** Also detects a proxy that routes reads to standbys and writes to the primary. */
const IS_STANDBY = "current_setting('transaction_read_only') = 'on'";

const DEPENDENT_OBJECTS = "2BP01";
const UNDEFINED_OBJECT = "42704";

export class PostgresqlSession implements Session {
  readonly #client: Client;
  readonly #hashesPasswords: boolean;

  constructor(client: Client, { hashesPasswords }: { hashesPasswords: boolean }) {
    this.#client = client;
    this.#hashesPasswords = hashesPasswords;
  }

  async create(account: NewAccount, remainingMs: number): Promise<void> {
    const { username, credential, statements, rollbackStatements, untilWallMs } = account;
    const values = {
      ...(await this.#valuesOf(username, credential)),
      expiration: expirationText(untilWallMs),
    };
    try {
      await this.#run({ field: "creation_statements", statements, values, secret: credential }, remainingMs);
    } catch (error) {
      if (!(error instanceof RejectedCallError) || error.rejection !== "half done") throw error;
      const rollback = { field: "rollback_statements", statements: rollbackStatements, values };
      throw await rolledBack(error, () => this.#run(rollback, remainingMs));
    }
  }

  /** A standby may not know of an account yet, or still know one that is gone. */
  async exists(username: string): Promise<boolean | "unknown"> {
    const text = `SELECT ${IS_STANDBY} AS standby, EXISTS (SELECT 1 FROM pg_roles WHERE rolname = $1) AS found`;
    const { rows } = await this.#client.query<{ standby: boolean; found: boolean }>(text, [username]);
    return rows[0]?.standby ? "unknown" : rows[0]?.found === true;
  }

  /** A standby's list may be stale. */
  async names(): Promise<readonly string[] | undefined> {
    const text = `SELECT rolname FROM pg_roles WHERE NOT ${IS_STANDBY}`;
    const { rows } = await this.#client.query<{ rolname: string }>(text);
    return rows.length > 0 ? rows.map(({ rolname }) => rolname) : undefined;
  }

  /** A pooler gives its clients process IDs of its own. */
  async isRelayed(): Promise<boolean> {
    const text = "SELECT pg_backend_pid() AS pid, pg_is_in_recovery() AS standby";
    const { rows } = await this.#client.query<{ pid: number; standby: boolean }>(text);
    const { processID } = this.#client as Client & { processID?: number };
    return rows[0]?.standby === true || rows[0]?.pid !== processID;
  }

  async drop(
    username: string,
    statements: readonly string[],
    remainingMs: number,
    origin: AccountOrigin = {},
  ): Promise<void> {
    const field = "revocation_statements";
    const change =
      statements.length > 0
        ? { field, statements, values: { name: username, username } }
        : { field, statements: await removalOf(this.#client, username), values: {} };
    try {
      await this.#run(change, Math.max(remainingMs / 2, remainingMs - 2 * LOCK_ACCOUNT_MS));
    } catch (error) {
      if (statements.length > 0 && lacksRole(error, username)) {
        await this.#client.query("ROLLBACK");
        // If a standby serves reads, only the attempt shows that the account is already gone.
        if ((await this.exists(username)) !== true) return this.#dropRest(username, change, remainingMs);
      }
      if (error instanceof RejectedCallError && (!origin.staysUsable || isUndroppable(error)))
        await this.#restrict(username);
      throw error;
    }
  }

  /** The account is gone, but the other statements may remove more, such as its row in a pooler's table. */
  async #dropRest(
    username: string,
    { field, statements, values }: Change,
    remainingMs: number,
  ): Promise<void> {
    for (const statement of statements.flatMap((one) => fillEach(one, values, POSTGRESQL))) {
      try {
        await this.#run({ field, statements: [statement], values: {} }, remainingMs);
      } catch (error) {
        if (!lacksRole(error, username)) throw error;
        await this.#client.query("ROLLBACK");
      }
    }
  }

  /** If an account cannot be dropped, for example because it owns a table, it loses its privileges. */
  async #restrict(username: string): Promise<void> {
    try {
      await this.#client.query("ROLLBACK");
      const rights = await grantsOf(this.#client, username);
      // Restricts open sessions, one of which may have caused the rejection.
      await this.#run({ field: "", statements: rights, values: {} }, LOCK_ACCOUNT_MS);
    } catch {
      // The caller reports why the account was not dropped.
    }
  }

  lock(username: string): Promise<boolean> {
    return this.#denyLogins(username, LOCK);
  }

  removePassword(username: string): Promise<boolean> {
    return this.#denyLogins(username, REMOVE_PASSWORD);
  }

  async #denyLogins(username: string, statements: readonly string[]): Promise<boolean> {
    try {
      await this.#run({ field: "revocation_statements", statements, values: { username } }, LOCK_ACCOUNT_MS);
      return true;
    } catch (error) {
      if (error instanceof EgressError && error.failure === "busy") throw error;
      await this.#client.query("ROLLBACK");
      return false;
    }
  }

  async setCredential(
    { username, credential, statements }: CredentialUpdate,
    remainingMs: number,
  ): Promise<void> {
    const values = await this.#valuesOf(username, credential);
    const own = statements.length > 0 ? statements : SET_PASSWORD;
    await this.#run(
      { field: "rotation_statements", statements: own, values, secret: credential },
      remainingMs,
    );
  }

  async extend({ username, statements, untilWallMs }: Extension, remainingMs: number): Promise<void> {
    const values = { name: username, username, expiration: expirationText(untilWallMs) };
    const own = statements.length > 0 ? statements : EXTEND;
    await this.#run({ field: "renew_statements", statements: own, values }, remainingMs);
  }

  async #valuesOf(username: string, credential: CredentialValues): Promise<StatementValues> {
    const names = { name: username, username };
    if (!("password" in credential) || !this.#hashesPasswords) return { ...names, ...credential };
    return { ...names, password: await scramVerifier(credential.password) };
  }

  async #run({ field, statements, values, secret }: Change, remainingMs: number): Promise<void> {
    const filled = statements.flatMap((statement) => fillEach(statement, values, POSTGRESQL));
    if (filled.length === 0) return;
    try {
      await changeAccount(this.#client, { statements: filled, remainingMs });
    } catch (error) {
      const secrets = secret && "password" in secret ? [secret.password, values.password ?? ""] : [];
      throw rejectionOf(error, field, secrets);
    }
  }
}

interface Change {
  readonly field: string;
  readonly statements: readonly string[];
  readonly values: StatementValues;
  readonly secret?: CredentialValues;
}

function isUndroppable({ cause }: RejectedCallError): boolean {
  return (cause as Partial<DatabaseError> | undefined)?.code === DEPENDENT_OBJECTS;
}

function lacksRole(error: unknown, username: string): boolean {
  const { message, cause } = error as Error & { cause?: Partial<DatabaseError> };
  return cause?.code === UNDEFINED_OBJECT && message.includes(username);
}

function rejectionOf(error: unknown, field: string, secrets: readonly string[]): unknown {
  const isHalfDone = error instanceof PartialChange;
  const response = (isHalfDone ? error.cause : error) as Partial<DatabaseError>;
  const { code = "", severity, message = "", detail = "" } = response;
  if (severity === undefined) return error;
  // Only this detail is useful for operators; others contain values.
  const cause = code === DEPENDENT_OBJECTS ? `: ${detail.replaceAll("\n", ", ")}` : "";
  const report = `${field}: the database reports: ${withoutSecrets(message, secrets)}${cause} (${code})`;
  if (!provesRollback(response)) return unknownOutcome(report);
  if (isHalfDone) return new RejectedCallError("half done", report, { cause: { code } });
  if (UNABLE_CODES.test(code)) return new EgressError("busy", report, { cause: error });
  // Without the message, which may hold a secret.
  return new RejectedCallError(isNameTaken(response) ? "taken" : "refused", report, { cause: { code } });
}

/**
 * Generates statements that remove what blocks DROP ROLE: privileges in this database and on shared objects,
 * default privileges granted to the role, and those it defined. A default equal to the built-in one leaves no
 * entry. Memberships that the role granted stay, since other roles depend on them.
 */
const REMOVALS = `
  WITH held AS (
    SELECT d.deptype, d.classid, d.objid, what.type, what.identity
    FROM pg_roles r
    JOIN pg_shdepend d ON d.refclassid = 'pg_authid'::regclass AND d.refobjid = r.oid
    CROSS JOIN LATERAL pg_identify_object(d.classid, d.objid, 0) what
    WHERE r.rolname = $1 AND d.dbid IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
  ), granted AS (
    SELECT DISTINCT identity, CASE
      WHEN classid = 'pg_proc'::regclass THEN 'ROUTINE'
      WHEN classid = 'pg_foreign_data_wrapper'::regclass THEN 'FOREIGN DATA WRAPPER'
      WHEN classid = 'pg_foreign_server'::regclass THEN 'FOREIGN SERVER'
      WHEN classid = 'pg_class'::regclass AND type <> 'sequence' THEN 'TABLE'
      WHEN type = 'parameter ACL' THEN 'PARAMETER'
      ELSE upper(type)
    END AS kind
    FROM held
    WHERE deptype = 'a' AND classid NOT IN ('pg_default_acl'::regclass, 'pg_auth_members'::regclass)
  ), defaults AS (
    SELECT deptype, defaclacl AS acl, defaclnamespace = 0 AS is_global,
      -- The identity is: for role ann in schema public on tables
      'ALTER DEFAULT PRIVILEGES ' || regexp_replace(identity, ' on [a-z ]+$', '') AS beginning,
      substring(identity from ' on ([a-z ]+)$') AS kind
    FROM held JOIN pg_default_acl a ON classid = 'pg_default_acl'::regclass AND objid = a.oid
  )
  SELECT 1 AS step, format('REVOKE ALL PRIVILEGES ON %s %s FROM %I', kind, string_agg(identity, ', '), $1::text) AS statement
  FROM granted GROUP BY kind
  UNION ALL
  SELECT 1, format('%s REVOKE ALL ON %s FROM %I', beginning, kind, $1::text) FROM defaults WHERE deptype = 'a'
  UNION ALL
  SELECT DISTINCT 1, format('%s REVOKE ALL ON %s FROM %s', beginning, kind,
    CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END)
  FROM defaults CROSS JOIN LATERAL aclexplode(acl) WHERE deptype = 'o'
  UNION ALL
  SELECT 2, format('%s GRANT ALL ON %s TO %I', beginning, kind, $1::text)
    || CASE WHEN kind IN ('functions', 'types') THEN ', PUBLIC' ELSE '' END
  FROM defaults WHERE deptype = 'o' AND is_global
  ORDER BY step`;

/**
 * The statements that drop a role. They first revoke exactly the privileges that it has: a REVOKE writes the
 * row of its object even if it has no effect, and then conflicts with other changes of that row.
 */
async function removalOf(client: Client, username: string): Promise<string[]> {
  return [...(await grantsOf(client, username)), `DROP ROLE IF EXISTS ${quoted(username)}`];
}

/** The statements that revoke a role's privileges, as far as they are visible from this database. */
async function grantsOf(client: Client, username: string): Promise<string[]> {
  const { rows } = await client.query<{ statement: string }>(REMOVALS, [username]);
  return rows.map(({ statement }) => statement);
}

function quoted(role: string): string {
  return `"${role.replaceAll('"', '""')}"`;
}

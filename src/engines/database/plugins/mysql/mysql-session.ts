// Accounts of MySQL and MariaDB. These servers commit each statement about an account separately.
import type { Connection, QueryError, ResultSetHeader, RowDataPacket } from "mysql2/promise";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { fillEach, fillStatement } from "../../statements/fill-statement.ts";
import { MYSQL } from "../../statements/sql-syntaxes.ts";
import { type AccountOrigin, type CredentialUpdate, unknownOutcome, withoutSecrets } from "../plugin.ts";
import { StatementSession } from "../statement-session.ts";
import { dropsUser, namedHosts, rotatedHosts, skipsBinaryLog } from "./account-hosts.ts";

const SET_PASSWORD = "ALTER USER '{{username}}'@'%' IDENTIFIED BY '{{password}}'";
const SET_PASSWORD_IF_EXISTS = "ALTER USER IF EXISTS '{{username}}'@'%' IDENTIFIED BY '{{password}}'";
const SET_PASSWORD_AT_HOST = "ALTER USER '{{username}}'@'{{host}}' IDENTIFIED BY '{{password}}'";
const USUAL = { syntax: MYSQL, setPassword: [SET_PASSWORD] };
const REVOCATION = "revocation_statements";
const REVOKE = "REVOKE ALL PRIVILEGES, GRANT OPTION FROM '{{name}}'@'{{host}}'";
/** A replica that lacks the account would stop at a statement without IF EXISTS. */
const LOCK = "ALTER USER IF EXISTS '{{name}}'@'{{host}}' ACCOUNT LOCK";
const REVOKE_ROLE = "REVOKE '{{role}}'@'{{role_host}}' FROM '{{name}}'@'{{host}}'";
const GRANTED_ROLES = "SELECT from_user AS role, from_host AS host FROM mysql.role_edges WHERE to_user = ?";
/** Without access to that table, Coffer can have granted only its own roles. */
const OWN_ROLES = "SELECT role_name AS role, role_host AS host FROM information_schema.applicable_roles";
const DROP = "DROP USER '{{name}}'@'{{host}}'";
const PASSWORD_HASHES =
  "SELECT HEX(authentication_string) AS hash FROM mysql.user WHERE user = ? ORDER BY host";
const CANNOT_USER = 1396;
const CANNOT_REVOKE_ALL = 1269;
/** MySQL 8 and later do not drop the definer of a view, routine or trigger. */
const IS_DEFINER = 4006;
/** For the table, and for a column. */
const SELECT_DENIED = [1142, 1143];
/** The first also covers other options, such as --skip-grant-tables. */
const PREVENTED = [1290, 1836];
/** SQLSTATE classes of invalid or denied statements. Proxies report a lost server as HY000 or 08S01. */
const REJECTED_STATES = /^(?:0[2AKLP]|OP|[23]|40001|4[245])/;
/** Rejections that have no SQLSTATE of their own. */
const REJECTED_ERRORS = [
  ...[CANNOT_USER, CANNOT_REVOKE_ALL, ...PREVENTED],
  // Passwords, their policies and authentication plugins.
  ...[1372, 1524, 1699, 1819, 1820, 1827, 3638, 3891, 3892, 3893],
  // Accounts, roles and definers.
  ...[1268, 1449, 1470, 1961, 1962, 3162, 3163, 3523, 3530, 3619, IS_DEFINER],
  // Other objects, invalid values and lock timeouts.
  ...[1007, 1008, 1094, 1095, 1193, 1205, 1210, 1221, 1243, 1267, 1295, 1364, 1366, 1525],
];
/** Also detects a proxy that routes reads to replicas and writes to the primary. */
const IS_REPLICA = "CONCAT(@@global.read_only) NOT IN ('0', 'OFF')";

export class MysqlSession extends StatementSession {
  readonly warnings: readonly string[];
  readonly #connection: Connection;

  constructor(connection: Connection, warnings: readonly string[] = []) {
    super(USUAL);
    this.#connection = connection;
    this.warnings = warnings;
  }

  /** A proxy that checks logins itself greets its clients with connection IDs of its own. */
  async isRelayed(): Promise<boolean> {
    const text = `SELECT ${IS_REPLICA} AS replica, CONNECTION_ID() AS id`;
    const [[row]] = await this.#connection.query<RowDataPacket[]>(text);
    return Boolean(row?.replica) || Number(row?.id) !== this.#connection.threadId;
  }

  /**
   * Coffer's own user may also exist at a specific host, which the server prefers. The account at `%` must
   * change too: other nodes may log in with it, and it has the same password.
   */
  override async setCredential(change: CredentialUpdate): Promise<"verified" | undefined> {
    const { username, credential, statements } = change;
    const before = await this.#passwordHashes(username);
    const host = statements.length === 0 ? await this.#ownHost(username) : undefined;
    if (host === undefined || host === "%") await super.setCredential(change);
    else {
      const values = { ...this.valuesOf(username, credential), host };
      await this.run("rotation_statements", [SET_PASSWORD_IF_EXISTS, SET_PASSWORD_AT_HOST], values);
    }
    const after = before.length > 1 ? await this.#passwordHashes(username) : [];
    return after.some((hash, at) => hash !== before[at]) ? "verified" : undefined;
  }

  /** Empty if they are not visible. Never rejects, since a rotation does not depend on them. */
  async #passwordHashes(username: string): Promise<string[]> {
    const rows = await this.#visibleRows(PASSWORD_HASHES, username).catch(() => []);
    return rows.map(({ hash }) => String(hash));
  }

  async isOtherAccount(username: string, statements: readonly string[]): Promise<boolean> {
    const hosts = rotatedHosts(username, statements);
    return hosts.length > 0 && !hosts.includes((await this.#ownHost(username)) ?? "");
  }

  /** @returns undefined if this session has logged in as another user */
  async #ownHost(username: string): Promise<string | undefined> {
    const [[row]] = await this.#connection.query<RowDataPacket[]>("SELECT CURRENT_USER() AS account");
    const [, name, host] = /^(.*)@([^@]*)$/s.exec(String(row?.account)) ?? [];
    return name === username ? host : undefined;
  }

  /**
   * An account that is not visible may exist. A replica may not know it yet, or still know one that is gone.
   */
  async exists(username: string): Promise<boolean | "unknown"> {
    return (await this.#find(username)) ?? "unknown";
  }

  /** A replica's list may be stale. */
  async names(): Promise<readonly string[] | undefined> {
    const text = `SELECT DISTINCT user AS name FROM mysql.user WHERE NOT ${IS_REPLICA}`;
    try {
      const [rows] = await this.#connection.query<RowDataPacket[]>(text);
      return rows.length > 0 ? rows.map(({ name }) => String(name)) : undefined;
    } catch (error) {
      throw rejectionOf(error, { field: "username", secret: "", isFirst: true });
    }
  }

  async #find(username: string): Promise<boolean | undefined> {
    const text = `SELECT ${IS_REPLICA} AS replica, EXISTS (SELECT 1 FROM mysql.user WHERE user = ?) AS found`;
    const [row] = await this.#visibleRows(text, username);
    return !row || row.replica ? undefined : Boolean(row.found);
  }

  async #visibleRows(text: string, username: string): Promise<RowDataPacket[]> {
    try {
      return (await this.#connection.query<RowDataPacket[]>(text, [username]))[0];
    } catch (error) {
      if (SELECT_DENIED.includes((error as Partial<QueryError>).errno ?? 0)) return [];
      throw error;
    }
  }

  /** Servers before MySQL 5.7.8 and MariaDB 10.4.2 reject the statement. */
  override async lock(name: string, origin: AccountOrigin = {}): Promise<boolean> {
    // On a replica, even a harmless entry in the binary log is a transaction that its primary lacks.
    const isLogPaused = skipsBinaryLog(origin.revocation ?? []) && (await this.#pauseBinaryLog());
    try {
      let isLocked = false;
      for (const host of await this.#hostsOf(name, candidateHosts(origin), origin))
        if (await this.#lockAt(name, host)) isLocked = true;
      return isLocked;
    } finally {
      if (isLogPaused) await this.#connection.query("SET SESSION sql_log_bin = 1");
    }
  }

  /** @returns whether it was on, and is now off */
  async #pauseBinaryLog(): Promise<boolean> {
    const [[row]] = await this.#connection.query<RowDataPacket[]>("SELECT @@sql_log_bin + 0 AS logs");
    return (
      Number(row?.logs) === 1 && isAccepted(this.execute(REVOCATION, ["SET SESSION sql_log_bin = 0"], ""))
    );
  }

  async #lockAt(name: string, host: string): Promise<boolean> {
    const statement = fillStatement(LOCK, { name, host }, MYSQL);
    try {
      // The server reports a missing account with a warning.
      return (
        (await this.#send(statement, { field: REVOCATION, secret: "", isFirst: true })).warningStatus === 0
      );
    } catch (error) {
      if (error instanceof RejectedCallError) return false;
      throw error;
    }
  }

  override async drop(
    username: string,
    statements: readonly string[],
    _remainingMs?: number,
    origin: AccountOrigin = {},
  ): Promise<"absent" | undefined> {
    try {
      return await this.#drop(username, statements, origin);
    } catch (error) {
      const { errno } = ((error as Error).cause ?? {}) as Partial<QueryError>;
      if (errno === IS_DEFINER) await this.#restrict(username, { ...origin, revocation: statements });
      throw error;
    }
  }

  /** A lock does not affect open sessions, and REVOKE ALL leaves roles. */
  async #restrict(name: string, origin: AccountOrigin): Promise<void> {
    const granted = await this.#visibleRows(GRANTED_ROLES, name);
    const roles = granted.length > 0 ? granted : await this.#visibleRows(OWN_ROLES, name);
    for (const host of await this.#hostsOf(name, candidateHosts(origin), origin)) {
      await isAccepted(this.run(REVOCATION, [REVOKE], { name, host }));
      for (const row of roles) {
        const values = { name, host, role: String(row.role), role_host: String(row.host) };
        // Mandatory roles cannot be revoked, and their errors are of no known kind.
        await this.run(REVOCATION, [REVOKE_ROLE], values).catch(() => {});
      }
    }
  }

  async #drop(
    username: string,
    statements: readonly string[],
    origin: AccountOrigin,
  ): Promise<"absent" | undefined> {
    const { scopes: hosts, creation = [] } = origin;
    const named = hosts ?? namedHosts([...creation, ...statements]);
    if (statements.length > 0 && named.length === 0) return super.drop(username, statements);
    let succeeded = statements.length > 0;
    for (const statement of statements.flatMap((one) => fillEach(one, this.valuesOf(username), MYSQL)))
      if (!(await foundAccount(this.execute(REVOCATION, [statement], "")))) succeeded = false;
    // A role may only lock its accounts. One that drops them may have missed a host.
    if (succeeded && !dropsUser(statements)) return undefined;
    const candidates = hosts ?? [...named, "%"];
    if ((await this.#dropAt(username, candidates, origin)) || succeeded) return undefined;
    const mayExist = (await this.#find(username)) ?? hosts === undefined;
    if (!mayExist) return "absent";
    throw new RejectedCallError(
      "refused",
      `${REVOCATION}: the account was not found at ${[...new Set(candidates)].join(", ")}, but may exist at another host: name that host in ${REVOCATION}, or grant SELECT on mysql.user`,
    );
  }

  async #hostsOf(
    name: string,
    hosts: readonly string[],
    origin: AccountOrigin,
  ): Promise<ReadonlySet<string>> {
    // A name without a random part may belong to another user at another host. The default format counts only
    // if the lease lacks one of the facts, so that such accounts can still be dropped.
    const lacksFact = origin.isRandom === undefined || origin.scopes === undefined;
    const isOwn = origin.isRandom || (lacksFact && isGeneratedName(name));
    const listed = isOwn
      ? await this.#visibleRows("SELECT host AS host FROM mysql.user WHERE user = ?", name)
      : [];
    return new Set([...hosts, ...listed.map((row) => String(row.host))]);
  }

  /** @returns whether an account was dropped */
  async #dropAt(name: string, hosts: readonly string[], origin: AccountOrigin): Promise<boolean> {
    let isDropped = false;
    for (const host of await this.#hostsOf(name, hosts, origin)) {
      // Open sessions outlive their account, and servers that cannot lock it may not drop it either.
      await isAccepted(this.run(REVOCATION, [REVOKE], { name, host }));
      if (await foundAccount(this.run(REVOCATION, [DROP], { name, host }))) isDropped = true;
    }
    return isDropped;
  }

  protected async execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    for (const [at, statement] of statements.entries())
      await this.#send(statement, { field, secret, isFirst: at === 0 });
  }

  async #send(statement: string, place: StatementPlace): Promise<ResultSetHeader> {
    try {
      return (await this.#connection.query<ResultSetHeader>(statement))[0];
    } catch (error) {
      const rejection = rejectionOf(error, place);
      // Nothing was executed, and no account can be changed now.
      throw place.isFirst && isReplica(error)
        ? new EgressError("busy", rejection.message, { cause: error })
        : rejection;
    }
  }
}

interface StatementPlace {
  readonly field: string;
  readonly secret: string;
  readonly isFirst: boolean;
}

function candidateHosts({ scopes, creation = [], revocation = [] }: AccountOrigin): readonly string[] {
  return scopes ?? [...namedHosts([...creation, ...revocation]), "%"];
}

async function isAccepted(statement: Promise<void>): Promise<boolean> {
  try {
    await statement;
    return true;
  } catch (error) {
    if (error instanceof RejectedCallError) return false;
    throw error;
  }
}

async function foundAccount(statement: Promise<void>): Promise<boolean> {
  try {
    await statement;
    return true;
  } catch (error) {
    const { errno } = ((error as Error).cause ?? {}) as Partial<QueryError>;
    if (errno === CANNOT_USER || errno === CANNOT_REVOKE_ALL) return false;
    throw error;
  }
}

function isReplica(error: unknown): boolean {
  const { errno = 0, message = "" } = error as Partial<QueryError>;
  return PREVENTED.includes(errno) && message.includes("read-only");
}

function rejectionOf(error: unknown, { field, secret, isFirst }: StatementPlace): Error {
  const { errno = 0, sqlState, message = "" } = error as Partial<QueryError & { sqlState: string }>;
  if (sqlState === undefined) return error as Error;
  const report = `${field}: the database reports: ${withoutSecrets(message, [secret])} (${errno})`;
  if (!REJECTED_STATES.test(sqlState) && !REJECTED_ERRORS.includes(errno)) return unknownOutcome(report);
  const isTaken = errno === CANNOT_USER && message.includes("CREATE USER");
  const rejection = isTaken ? "taken" : "refused";
  return new RejectedCallError(
    isFirst ? rejection : "half done",
    report,
    // Without the message, which may hold a secret.
    { cause: { errno } },
  );
}

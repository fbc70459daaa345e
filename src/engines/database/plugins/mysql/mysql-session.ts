// Accounts of MySQL and MariaDB. These servers commit each statement about an account separately.
import type { Connection, QueryError, RowDataPacket } from "mysql2/promise";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { withoutSecrets } from "../plugin.ts";
import { StatementSession } from "../statement-session.ts";

const USUAL = {
  syntax: { hasBackslashes: true, isPostgresql: false },
  setPassword: ["ALTER USER '{{username}}'@'%' IDENTIFIED BY '{{password}}'"],
};
const DROP = ["REVOKE ALL PRIVILEGES, GRANT OPTION FROM '{{name}}'@'%'; DROP USER '{{name}}'@'%'"];
/** If Coffer's account has no permission to read `mysql.user`. */
const DROP_UNSEEN = ["DROP USER IF EXISTS '{{name}}'@'%'"];
const CANNOT_USER = 1396;
const CANNOT_REVOKE_ALL = 1269;
const SELECT_DENIED = 1142;
/** The first also covers other options, such as --skip-grant-tables. */
const PREVENTED = [1290, 1836];
/** Also detects a proxy that routes reads to replicas and writes to the primary. */
const IS_REPLICA = "CONCAT(@@global.read_only) NOT IN ('0', 'OFF')";

export class MysqlSession extends StatementSession {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    super(USUAL);
    this.#connection = connection;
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
    try {
      const [rows] = await this.#connection.query<RowDataPacket[]>(text, [username]);
      return rows[0]?.replica ? undefined : Boolean(rows[0]?.found);
    } catch (error) {
      if ((error as Partial<QueryError>).errno === SELECT_DENIED) return undefined;
      throw error;
    }
  }

  override async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    if (statements.length > 0) {
      try {
        return await super.drop(username, statements);
      } catch (error) {
        const { errno = 0 } = ((error as Error).cause ?? {}) as Partial<QueryError>;
        // If a replica serves reads, only the attempt shows that the account is already gone.
        const mayBeGone = errno === CANNOT_USER || errno === CANNOT_REVOKE_ALL;
        if (!mayBeGone || (await this.#find(username)) !== undefined) throw error;
      }
    }
    const isThere = await this.#find(username);
    return isThere === false ? undefined : super.drop(username, isThere ? DROP : DROP_UNSEEN);
  }

  protected async execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    for (const [at, statement] of statements.entries()) {
      try {
        await this.#connection.query(statement);
      } catch (error) {
        const rejection = rejectionOf(error, { field, secret, isFirst: at === 0 });
        // Nothing was executed, and no account can be changed now.
        throw at === 0 && isReplica(error)
          ? new EgressError("busy", rejection.message, { cause: error })
          : rejection;
      }
    }
  }
}

function isReplica(error: unknown): boolean {
  const { errno = 0, message = "" } = error as Partial<QueryError>;
  return PREVENTED.includes(errno) && message.includes("read-only");
}

function rejectionOf(
  error: unknown,
  { field, secret, isFirst }: { field: string; secret: string; isFirst: boolean },
): Error {
  const { errno, sqlState, message = "" } = error as Partial<QueryError & { sqlState: string }>;
  if (sqlState === undefined) return error as Error;
  const isTaken = errno === CANNOT_USER && message.includes("CREATE USER");
  const rejection = isTaken ? "taken" : "refused";
  return new RejectedCallError(
    isFirst ? rejection : "half done",
    `${field}: the database reports: ${withoutSecrets(message, [secret])} (${errno})`,
    // Without the message, which may hold a secret.
    { cause: { errno } },
  );
}

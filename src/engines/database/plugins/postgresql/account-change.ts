// Executes the statements that change an account: in one message and one transaction, so that all or none of
// them take effect, and concurrently with other changes where PostgreSQL allows it.
import type { Client, DatabaseError } from "pg";

/**
 * PostgreSQL fails when two transactions write the same row of its catalog, as GRANT and REVOKE … ON do with
 * the row of their table, schema or database. Those wait for each other here; making and dropping roles, and
 * memberships, need not. The number is Coffer's own, for all its threads and nodes.
 */
const ONE_AT_A_TIME = "SELECT pg_advisory_xact_lock(7161970018)";
const CHANGES_OBJECTS = /\b(?:GRANT|REVOKE)\b[\s\S]*\bON\b|\bOWNED\s+BY\b|\bOWNER\s+TO\b/i;
/** Others may change the same rows, without the lock. */
const MAX_TRIES = 5;
const [DEADLOCK, SERIALIZATION, INTERNAL, IN_TRANSACTION] = ["40P01", "40001", "XX000", "25001"];

export interface AccountChange {
  /** Single ones, with their values. */
  readonly statements: readonly string[];
  readonly remainingMs: number;
}

/** The server has executed only some of the statements. */
export class PartialChange extends Error {
  override readonly cause: DatabaseError;

  constructor(cause: DatabaseError) {
    super("a part was executed");
    this.cause = cause;
  }
}

/** @throws DatabaseError when the server refuses, PartialChange, and errors that mean no answer */
export async function changeAccount(client: Client, change: AccountChange): Promise<void> {
  const { statements } = change;
  let lockedFrom = statements.findIndex((statement) => CHANGES_OBJECTS.test(statement));
  for (let tries = 1; ; tries++) {
    try {
      // The line ends: a comment ends with its statement.
      await client.query(transactionOf(change, lockedFrom).join("\n;\n"));
      return;
    } catch (error) {
      const { code, severity } = error as Partial<DatabaseError>;
      const isAgain = severity !== undefined && tries < MAX_TRIES && isConflict(error as DatabaseError);
      if (!isAgain && code !== IN_TRANSACTION) throw error;
      // Nothing has changed, since the server has refused the whole transaction.
      await client.query("ROLLBACK");
      if (!isAgain) return changeStepByStep(client, change);
      lockedFrom = 0;
    }
  }
}

function transactionOf({ statements, remainingMs }: AccountChange, lockedFrom: number): string[] {
  const [free, locked] =
    lockedFrom < 0 ? [statements, []] : [statements.slice(0, lockedFrom), statements.slice(lockedFrom)];
  return [
    "BEGIN",
    `SET LOCAL statement_timeout = ${timeoutOf(remainingMs)}`,
    ...free,
    ...(locked.length > 0 ? [ONE_AT_A_TIME, ...locked] : []),
    "COMMIT",
  ];
}

function isConflict({ code, routine = "" }: DatabaseError): boolean {
  if (code === DEADLOCK || code === SERIALIZATION) return true;
  // "tuple concurrently updated", in whatever language.
  return code === INTERNAL && routine.startsWith("simple_heap_");
}

/** CREATE DATABASE and its like cannot run in a transaction. */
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

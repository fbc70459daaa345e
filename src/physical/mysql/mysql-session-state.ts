// The settings of MySQL and MariaDB that the store depends on. Those of the server can only be reported.
import type { Connection, ResultSetHeader, RowDataPacket } from "mysql2/promise";
import { DEADLINE_MS } from "../deadline.ts";

/** These engines have no transactions, so a crash can lose or damage rows. */
const UNSAFE_ENGINE = /^(MyISAM|MRG_MyISAM|Aria|MEMORY|CSV|ARCHIVE|BLACKHOLE)$/i;
/** `SERVER_STATUS_IN_TRANS` in the response to a statement. */
const IN_TRANSACTION = 1;
/** More than any statement without `LIMIT` returns. */
const MAX_ROWS = 100;

type Correction = readonly [isHarmful: (value: string) => boolean, assignment: string];

/** With `binlog_format = STATEMENT`, the server would reject writes under READ COMMITTED. */
const ISOLATION: Correction = [
  (level) => level === "READ-UNCOMMITTED",
  "TRANSACTION ISOLATION LEVEL REPEATABLE READ",
];

/** Only harmful values are changed, because a proxy may reject a `SET`, or pin the session to one server. */
const CORRECTIONS: Readonly<Record<string, Correction>> = {
  transaction_isolation: ISOLATION,
  tx_isolation: ISOLATION,
  // Without strict mode, a column that is too small truncates values.
  sql_mode: [
    (mode) => !mode.includes("STRICT_") || /ORACLE|EMPTY_STRING/.test(mode),
    "sql_mode = 'STRICT_ALL_TABLES'",
  ],
  sql_safe_updates: [(value) => value === "ON", "sql_safe_updates = 0"],
  sql_big_selects: [(value) => value === "OFF", "sql_big_selects = 1"],
  max_execution_time: [(ms) => endsEarly(Number(ms)), `max_execution_time = ${DEADLINE_MS}`],
  max_statement_time: [(s) => endsEarly(Number(s) * 1000), `max_statement_time = ${DEADLINE_MS / 1000}`],
  default_storage_engine: [(engine) => UNSAFE_ENGINE.test(engine), "default_storage_engine = InnoDB"],
};

/** @param inherited variables to leave as they are */
export async function setUpSession(connection: Connection, inherited: ReadonlySet<string>): Promise<void> {
  const set = await unlessRejected(connection.query<ResultSetHeader>("SET autocommit = 1"));
  // The server's `init_connect` can begin a transaction.
  if (set) await commitIfOpen(connection, set[0]);
  let values = await variables(connection, [...Object.keys(CORRECTIONS), "sql_select_limit"]);
  if (!(Number(values.get("sql_select_limit")) >= MAX_ROWS)) {
    // The server's limits on rows apply to SHOW too.
    await unlessRejected(connection.query(`SET SESSION sql_select_limit = ${MAX_ROWS}, sql_big_selects = 1`));
    values = await variables(connection, Object.keys(CORRECTIONS));
  }
  for (const [name, [isHarmful, assignment]] of Object.entries(CORRECTIONS)) {
    const value = values.get(name);
    if (value !== undefined && isHarmful(value) && !inherited.has(name))
      await unlessRejected(connection.query(`SET SESSION ${assignment}`));
  }
}

/** Each response says whether its statement is committed, even if a proxy has lost the session's settings. */
export async function commitIfOpen(connection: Connection, { serverStatus }: ResultSetHeader): Promise<void> {
  // Spelled out, because `completion_type` changes what a plain COMMIT does.
  if (serverStatus & IN_TRANSACTION) await connection.query("COMMIT AND NO CHAIN NO RELEASE");
}

export async function durabilityRisksOf(
  connection: Connection,
  [database, table]: readonly [string, string],
): Promise<string[]> {
  const values = await variables(connection, ["innodb_flush_log_at_trx_commit", "log_bin", "sync_binlog"]);
  const {
    innodb_flush_log_at_trx_commit: flush = "1",
    sync_binlog: sync = "1",
    log_bin,
  } = Object.fromEntries(values);
  const tables = await unlessRejected(
    connection.execute<RowDataPacket[]>(
      "SELECT engine AS name FROM information_schema.tables WHERE table_schema = ? AND table_name = ? LIMIT 1",
      [database, table],
    ),
  );
  const engine = String(tables?.[0][0]?.name);
  return [
    // MariaDB's value 3 flushes more often than 1.
    ["0", "2"].includes(flush) && `innodb_flush_log_at_trx_commit is ${flush}: set it to 1`,
    log_bin === "ON" && sync !== "1" && `sync_binlog is ${sync}: set it to 1`,
    UNSAFE_ENGINE.test(engine) &&
      `the table's engine is ${engine}: run ALTER TABLE ${database}.${table} ENGINE = InnoDB`,
  ].filter((risk) => risk !== false);
}

/** For what a proxy or a compatible server may not offer. @returns `undefined` if it is rejected */
export function unlessRejected<T>(statement: Promise<T>): Promise<T | undefined> {
  return statement.catch((error) => {
    if (error.sqlState === undefined || error.fatal) throw error;
    return undefined;
  });
}

/** Needs no privilege, and omits the variables that this server does not have. */
async function variables(connection: Connection, names: readonly string[]): Promise<Map<string, string>> {
  const text = `SHOW VARIABLES WHERE Variable_name IN ('${names.join("', '")}')`;
  const [rows] = (await unlessRejected(connection.query<RowDataPacket[]>(text))) ?? [];
  return new Map(
    Array.isArray(rows) ? rows.map((row) => [String(row.Variable_name), String(row.Value)]) : [],
  );
}

function endsEarly(timeoutMs: number): boolean {
  return timeoutMs > 0 && timeoutMs < DEADLINE_MS;
}

// Sets the system variables of connection_url, and the session state that Coffer's statements depend on.
import type { Connection, QueryError } from "mysql2/promise";

export type Variable = readonly [name: string, expression: string];

/** The options of Go's driver. As there, every other parameter is a system variable. */
const DRIVER_OPTIONS: ReadonlySet<string> = new Set([
  ...["allowAllFiles", "allowCleartextPasswords", "allowFallbackToPlaintext", "allowNativePasswords"],
  ...["allowOldPasswords", "charset", "checkConnLiveness", "clientFoundRows", "collation"],
  ...["columnsWithAlias", "compress", "connectionAttributes", "interpolateParams", "loc"],
  ...["maxAllowedPacket", "multiStatements", "parseTime", "readTimeout", "rejectReadOnly", "serverPubKey"],
  ...["strict", "timeTruncate", "timeout", "tinyInt1IsBool", "tls", "writeTimeout"],
]);
const NAME = /^(?:@{0,2})[\w.]+$/;
/** With another encoding, a byte of a value could hide the backslash that escapes its quote. */
const ENCODING = /character_set_client$/i;
/** The server has no such session variable, or not that value. */
const MEANINGLESS = [1054, 1064, 1115, 1193, 1229, 1231, 1232, 1238, 1273, 1298, 1621];
const DENIED = 1227;

export function variablesIn(parameters: URLSearchParams): Variable[] {
  return [...parameters].filter(([name]) => !DRIVER_OPTIONS.has(name));
}

/**
 * No variable fails the login, since revocations need it too.
 * @returns a warning for each variable that is ignored. @throws the driver's error if the session is lost
 */
export async function prepareSession(
  connection: Connection,
  variables: readonly Variable[],
  lockWaitSeconds: number,
): Promise<string[]> {
  // Value quoting depends on the SQL mode, and statements that change rows would never be committed.
  const required = "sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''), autocommit = 1";
  await connection.query(`SET SESSION lock_wait_timeout = ${lockWaitSeconds}, ${required}`);
  const warnings: string[] = [];
  for (const variable of variables) {
    const reason = await whyNotSet(connection, variable);
    if (reason !== undefined) warnings.push(`connection_url: ${variable[0]} is ignored: ${reason}`);
  }
  if (variables.length > 0) await connection.query(`SET SESSION ${required}`);
  return warnings;
}

/** The server's messages are not repeated, because a misplaced parameter may hold a password. */
async function whyNotSet(connection: Connection, [name, expression]: Variable): Promise<string | undefined> {
  if (!NAME.test(name)) return "it is not the name of a system variable";
  if (ENCODING.test(name)) return "Coffer sends UTF-8";
  try {
    await connection.query(`SET ${name} = ${expression}`);
    return undefined;
  } catch (error) {
    const { errno = 0, sqlState } = error as Partial<QueryError & { sqlState: string }>;
    if (sqlState === undefined) throw error;
    if (MEANINGLESS.includes(errno)) return `the server has no such session variable or value (${errno})`;
    return `${errno === DENIED ? "the user lacks the privilege to set it" : "the server rejects it"} (${errno})`;
  }
}

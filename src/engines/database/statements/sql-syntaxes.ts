// How each built-in database writes literals and comments.
import type { SqlSyntax } from "./sql-text.ts";

export const STANDARD_SQL: SqlSyntax = { hasBackslashes: false, isPostgresql: false };
export const MYSQL: SqlSyntax = { hasBackslashes: true, isPostgresql: false };
export const POSTGRESQL: SqlSyntax = { hasBackslashes: false, isPostgresql: true };
export const TRANSACT: SqlSyntax = { ...STANDARD_SQL, isTransact: true };
export const INFLUXQL: SqlSyntax = { hasBackslashes: true, isPostgresql: false, escapesQuotes: true };
export const SNOWFLAKE: SqlSyntax = { hasBackslashes: true, isPostgresql: false, hasBareNames: true };

const SYNTAXES = new Map<string, SqlSyntax>([
  ["cassandra", STANDARD_SQL],
  ["influxdb", INFLUXQL],
  ["mssql", TRANSACT],
  ["postgresql", POSTGRESQL],
  ["redshift", POSTGRESQL],
  ["snowflake", SNOWFLAKE],
  ...["mysql", "mysql-aurora", "mysql-legacy", "mysql-rds"].map((name) => [name, MYSQL] as const),
]);

/** @param plugin its name, with or without `-database-plugin` @returns undefined unless it is listed */
export function syntaxOf(plugin: string): SqlSyntax | undefined {
  return SYNTAXES.get(plugin.replace(/-database-plugin$/, ""));
}

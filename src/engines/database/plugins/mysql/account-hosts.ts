// A MySQL account is a name and a host. CREATE USER does not allow listing accounts, so the hosts are read
// from the role's statements.

import { MYSQL } from "../../statements/sql-syntaxes.ts";
import { piecesOf } from "../../statements/sql-text.ts";

const WITH_HOST = /[ ,]\{\{(?:user)?name\}\} ?@ ?([\w.%:/-]+)(?![^ ,;])/g;
const WITHOUT_HOST = /\b(?:USER|EXISTS|TO|FROM) \{\{(?:user)?name\}\}(?![^ ,;]| @)/i;

/** The hosts with which the statements name the account. */
export function namedHosts(statements: readonly string[]): string[] {
  const code = codeOf(statements);
  const hosts = [...code.matchAll(WITH_HOST)].map(([, host = ""]) => host);
  return [...new Set(WITHOUT_HOST.test(code) ? [...hosts, "%"] : hosts)];
}

/** @returns undefined if the statements do not show all hosts, as with a procedure or dynamic SQL */
export function createdHosts(creation: readonly string[]): string[] | undefined {
  const hosts = namedHosts(creation);
  const isIndirect = /(?:^|;) ?(?:CALL|EXECUTE) |@ \?/i.test(codeOf(creation));
  return hosts.length === 0 || isIndirect ? undefined : hosts;
}

/** The hosts of the accounts that a rotation is certain to change. Empty: the statements do not show them. */
export function rotatedHosts(username: string, statements: readonly string[]): string[] {
  if (statements.length === 0) return ["%"];
  if (/\bIF EXISTS\b/i.test(codeOf(statements))) return [];
  const hosts = namedHosts(
    statements.map((statement) => statement.replaceAll(`'${username}'`, "'{{name}}'")),
  );
  return hosts.map((host) => host.toLowerCase());
}

export function skipsBinaryLog(statements: readonly string[]): boolean {
  return /\bsql_log_bin ?:?= ?(?:0|OFF|FALSE)\b/i.test(codeOf(statements));
}

export function dropsUser(statements: readonly string[]): boolean {
  return /\bDROP USER\b/i.test(codeOf(statements));
}

/** Without comments and quotes. A literal that can be neither a name nor a host becomes `?`. */
function codeOf(statements: readonly string[]): string {
  const plain = statements.map((statement) =>
    piecesOf(statement, MYSQL).map(({ kind, text }) => {
      if (kind === "code") return text;
      if (kind === "comment") return " ";
      return /^[\w.%:/{}-]*$/.test(text) ? ` ${text || "%"} ` : " ? ";
    }),
  );
  return plain
    .map((pieces) => pieces.join(""))
    .join(";")
    .replace(/\s+/g, " ");
}

// Reads from a role's statements what its credentials are, and what a revocation is meant to leave.
import { VaultError } from "#lib/base/vault-error.ts";
import { POSTGRESQL } from "../statements/sql-syntaxes.ts";
import { closingOf, piecesOf, type SqlPiece, type SqlSyntax } from "../statements/sql-text.ts";

export interface RoleStatements {
  readonly creation: readonly string[];
  readonly revocation: readonly string[];
  readonly syntax: SqlSyntax;
}

const NAME = /\{\{(?:user)?name\}\}/;
const ACCOUNT_STATEMENT =
  /\b(?:CREATE|DROP)\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}(?:["'`\]\s;]|$)/i;
const DROPS = /\bDROP\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}(?![\w.-])/i;
const LOCKS = /\{\{(?:user)?name\}\}(?![\w.-])[^;]{0,80}\b(?:NOLOGIN|ACCOUNT\s+LOCK)\b/i;
/** Outside of ALTER, the word may be data, as in a row of a log table. */
const DISABLES = /\bALTER\b[^;]{0,80}\{\{(?:user)?name\}\}(?![\w.-])[^;]{0,80}\bDISABLE\b/i;
const CREATES = /(?:^|;)\s*CREATE\s+(?:USER|ROLE)\s+"?\{\{(?:user)?name\}\}(?:["\s;]|$)/i;
/** Changes an account's privileges or records its name. */
const CHANGES_PRIVILEGES = /^\s*(?:GRANT|REVOKE|REASSIGN|COMMENT|INSERT|UPDATE)\b/i;
const REVOKES_ALL = /^\s*REVOKE\s+(?:IF\s+EXISTS\s+)?(?:\w+\s*,\s*)*(?:ALL|CONNECT)\b/i;

/** Whether the credential is an account with the lease's username, and not, for example, a table row. */
export function isAccount({ creation, revocation, syntax }: RoleStatements): boolean {
  if (!revocation.some((statement) => NAME.test(statement))) return true;
  return [...creation, ...revocation].some((statement) => ACCOUNT_STATEMENT.test(bare(statement, syntax)));
}

/**
 * Whether the statements leave the account some of its access. Any other use of the account's name may drop
 * it, as in a call.
 */
export function keepsLogin(role: RoleStatements): boolean {
  const keeps = (statement: string) => CHANGES_PRIVILEGES.test(statement) && !REVOKES_ALL.test(statement);
  return role.revocation.length > 0 && namingAccount(role).every(keeps);
}

function namingAccount({ revocation, syntax }: RoleStatements): string[] {
  return revocation
    .flatMap((statement) => bare(statement, syntax).split(";"))
    .filter((one) => NAME.test(one));
}

export function usesPassword(creation: readonly string[]): boolean {
  return creation.some((statement) => statement.includes("{{password}}"));
}

/** Whether PostgreSQL statements fail if the account exists. A block may create it only if needed. */
export function needsNewAccount(creation: readonly string[], syntax: SqlSyntax | undefined): boolean {
  const outsideBlocks = (piece: SqlPiece): string =>
    piece.kind === "dollar" ? " " : barePiece(piece, POSTGRESQL);
  return syntax === POSTGRESQL && creation.some((one) => CREATES.test(bare(one, syntax, outsideBlocks)));
}

/** Whether the statements visibly drop or lock the account. */
export function endsLogin({ revocation, syntax }: RoleStatements): boolean {
  const text = revocation.map((statement) => bare(statement, syntax)).join(";");
  return revocation.length === 0 || [DROPS, LOCKS, DISABLES].some((pattern) => pattern.test(text));
}

/** Removes comments, and the semicolons in quotes. Other quoted text stays, since it may be dynamic SQL. */
function bare(statement: string, syntax: SqlSyntax, textOf = barePiece): string {
  try {
    return piecesOf(statement, syntax)
      .map((piece) => textOf(piece, syntax))
      .join("");
  } catch (error) {
    // An unclosed quote must not prevent the lock, and an external plugin may use another syntax.
    if (error instanceof VaultError) return statement;
    throw error;
  }
}

function barePiece(piece: SqlPiece, syntax: SqlSyntax): string {
  switch (piece.kind) {
    case "code":
      return piece.text;
    case "comment":
      return " ";
    case "dollar":
      return `$$${bare(piece.text, syntax)}$$`;
    case "quoted":
      return piece.quote + piece.text.replaceAll(";", " ") + closingOf(piece.quote);
  }
}

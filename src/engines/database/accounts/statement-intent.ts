// Reads from a role's statements what its credentials are, and what a revocation is meant to leave.
import { VaultError } from "#lib/base/vault-error.ts";
import { closingOf, piecesOf, type SqlPiece, type SqlSyntax } from "../statements/sql-text.ts";

export interface RoleStatements {
  readonly creation: readonly string[];
  readonly revocation: readonly string[];
  readonly syntax: SqlSyntax;
}

const NAME = /\{\{(?:user)?name\}\}/;
const ACCOUNT_STATEMENT =
  /\b(?:CREATE|DROP)\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}(?:["'`\]\s;]|$)/i;
const NO_LOGIN = /\{\{(?:user)?name\}\}"?\s+(?:WITH\s+)?NOLOGIN\b/i;
/** Changes an account's privileges or records its name, but is not meant to end its access. */
const KEEPS_LOGIN =
  /^\s*(?:GRANT|REVOKE(?!\s+(?:IF\s+EXISTS\s+)?(?:\w+\s*,\s*)*(?:ALL|CONNECT)\b)|REASSIGN|COMMENT|INSERT|UPDATE)\b/i;

/** Whether the credential is an account with the lease's username, and not, for example, a table row. */
export function isAccount({ creation, revocation, syntax }: RoleStatements): boolean {
  if (!revocation.some((statement) => NAME.test(statement))) return true;
  return [...creation, ...revocation].some((statement) => ACCOUNT_STATEMENT.test(bare(statement, syntax)));
}

/** Whether the statements leave the account usable. Any other use of its name may drop it, as in a call. */
export function keepsLogin({ revocation, syntax }: RoleStatements): boolean {
  const each = revocation.flatMap((statement) => bare(statement, syntax).split(";"));
  return revocation.length > 0 && each.every((one) => !NAME.test(one) || KEEPS_LOGIN.test(one));
}

/** Whether the statements visibly drop or lock the account. */
export function endsLogin({ revocation, syntax }: RoleStatements): boolean {
  const text = revocation.map((statement) => bare(statement, syntax)).join(";");
  return revocation.length === 0 || ACCOUNT_STATEMENT.test(text) || NO_LOGIN.test(text);
}

/** Removes comments, and the semicolons in quotes. Other quoted text stays, since it may be dynamic SQL. */
function bare(statement: string, syntax: SqlSyntax): string {
  try {
    return piecesOf(statement, syntax)
      .map((piece) => barePiece(piece, syntax))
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

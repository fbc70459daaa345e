// Reads from a role's statements what its credentials are, and what a revocation is meant to leave.
import { VaultError } from "#lib/base/vault-error.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { closingOf, piecesOf, type SqlPiece, type SqlSyntax } from "../statements/sql-text.ts";

export interface RoleStatements {
  readonly creation: readonly string[];
  readonly revocation: readonly string[];
  readonly syntax: SqlSyntax;
}

const NAME = /\{\{(?:user)?name\}\}/;
const ACCOUNT_STATEMENT =
  /\b(?:CREATE|DROP)\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}(?:["'`\]\s;]|$)/i;
const ENDS_LOGIN =
  /\bDROP\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}|\{\{(?:user)?name\}\}[^;]{0,80}\b(?:NOLOGIN|ACCOUNT\s+LOCK|DISABLE)\b/i;
/** Changes an account's privileges or records its name, but is not meant to end its access. */
const KEEPS_LOGIN =
  /^\s*(?:GRANT|REVOKE(?!\s+(?:IF\s+EXISTS\s+)?(?:\w+\s*,\s*)*(?:ALL|CONNECT)\b)|REASSIGN|COMMENT|INSERT|UPDATE)\b/i;

/** Whether the credential is an account with the lease's username, and not, for example, a table row. */
export function isAccount({ creation, revocation, syntax }: RoleStatements): boolean {
  if (!revocation.some((statement) => NAME.test(statement))) return true;
  return [...creation, ...revocation].some((statement) => ACCOUNT_STATEMENT.test(bare(statement, syntax)));
}

/** Whether the role's statements are meant to leave the account usable. */
export function isKept(username: string, { revocation, syntax }: RoleStatements): boolean {
  const text = revocation.map((statement) => bare(statement, syntax)).join(";");
  if (revocation.length === 0 || ENDS_LOGIN.test(text)) return false;
  // A name without a random part is issued again. Any other may be passed to a procedure that drops it.
  return (
    !isGeneratedName(username) || text.split(";").every((one) => !NAME.test(one) || KEEPS_LOGIN.test(one))
  );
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

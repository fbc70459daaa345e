// Finds role statements that Coffer would apply differently from the old server's plugin.
import { VaultError } from "#lib/base/vault-error.ts";
import { objectIn } from "../plugins/web-server.ts";
import { POSTGRESQL, syntaxOf } from "../statements/sql-syntaxes.ts";
import { piecesOf, type SqlPiece, type SqlSyntax } from "../statements/sql-text.ts";
import { statementsOf } from "../statements/statement-list.ts";

export interface StatementRules {
  /** The old server also accepts one Redis rule per statement. */
  readonly takesPlainRules: boolean;
}

interface RoleStatements {
  readonly creation: readonly string[];
  readonly revocation: readonly string[];
}

/** @param database the plugin's name without `-database-plugin` @returns why the role must be skipped */
export function statementFault(
  database: string,
  role: RoleStatements,
  rules: StatementRules,
): string | undefined {
  const creation = role.creation.filter((text) => text.trim() !== "");
  // For Redis, `[]` grants nothing on the old server, but Coffer would apply the default rules.
  if (creation.length > 0 && statementsOf(creation).length === 0)
    return "its creation_statements are an empty JSON array";
  const key = miscasedKey(creation);
  if (key !== undefined)
    return `Coffer would ignore the key "${key}" in creation_statements: correct its case, then write the role again`;
  if (["redis", "valkey"].includes(database)) return redisFault(creation, rules);
  if (["couchbase", "elasticsearch", "mongodbatlas"].includes(database)) return jsonFault(database, creation);
  if (["cassandra", "influxdb"].includes(database) && statementsOf(creation).join().includes("{{name}}"))
    return "the old server does not replace {{name}} in its creation_statements: use {{username}}";
  if ([...creation, ...role.revocation].some((text) => hasHiddenSeparator(text, database)))
    return "the old server splits its statements at a semicolon in a comment or in quotes, but Coffer does not";
  return undefined;
}

/** Keys of JSON statements that limit an account. Vault ignores their case, but Coffer does not. */
const LIMITING_KEYS = [
  "db",
  "database_name",
  "collectionName",
  "scopes",
  "bucket_name",
  "scope_name",
  "collection_name",
  "elasticsearch_roles",
  "elasticsearch_role_definition",
];

function miscasedKey(statements: readonly string[]): string | undefined {
  const objects = statementsOf(statements).filter((text) => text.trimStart().startsWith("{"));
  const keys = objects.flatMap((text) => [...text.matchAll(/"(\w+)"\s*:/g)].map(([, key = ""]) => key));
  return keys.find((key) =>
    LIMITING_KEYS.some((one) => one !== key && one.toLowerCase() === key.toLowerCase()),
  );
}

/** One word, or a selector such as `(~app:* +get)`, which Redis reassembles from its words. */
const REDIS_RULE = /^(?:\S+|\([^()]*\))$/;

/** Vault passes each item of the first statement to Redis unchanged, and ignores the other statements. */
function redisFault(creation: readonly string[], { takesPlainRules }: StatementRules): string | undefined {
  const rules = statementsOf(creation);
  const isArray = creation.length === 1 && isTextArray(creation[0] ?? "");
  const isPlain = creation.every((text, at) => text === rules[at]) && (takesPlainRules || rules.length === 0);
  if ((isArray || isPlain) && rules.every((rule) => REDIS_RULE.test(rule))) return undefined;
  return "Coffer would apply rules that the old server ignores or rejects: write one creation statement, a JSON array with one rule per item";
}

function isTextArray(text: string): boolean {
  try {
    const parsed: unknown = JSON.parse(text);
    return Array.isArray(parsed) && parsed.every((item) => typeof item === "string");
  } catch {
    return false;
  }
}

function jsonFault(database: string, [first]: readonly string[]): string | undefined {
  if (first === undefined) return undefined;
  // Coffer would also decode base64, and unwrap an array.
  const statement = objectIn(first);
  if (!statement) return "the old server rejects its creation statement, which is not a JSON object";
  const roles = Object.entries(statement).flatMap(([key, value]) => (/^roles$/i.test(key) ? value : []));
  if (database === "couchbase" && roles.some(hasGap))
    return "the old server rejects a scope without a named bucket, and a collection without a named scope";
  return undefined;
}

/** Coffer would grant all buckets, or read a scope as a bucket or a collection as a scope. */
function hasGap(role: unknown): boolean {
  const { bucket_name, scope_name, collection_name } = (role ?? {}) as Record<string, unknown>;
  const [bucket, scope, collection] = [bucket_name, scope_name, collection_name].map(
    (name) => Boolean(name) && name !== "*",
  );
  return Boolean((scope && !bucket) || (collection && !scope));
}

/**
 * The old server's SQL plugins split a statement at every semicolon. They run the rest of such a comment,
 * which may be a `REVOKE`, and fail at split quotes.
 */
function hasHiddenSeparator(stored: string, database: string): boolean {
  const syntax = syntaxOf(database);
  if (!syntax) return false;
  return somePieces(stored, syntax, (pieces) => {
    if (database === "postgresql" && pieces.some(isBlock)) return false;
    return pieces.some((piece) =>
      piece.kind === "comment" ? hidesCode(piece) : piece.kind !== "code" && piece.text.includes(";"),
    );
  });
}

/**
 * For statements that cannot be skipped, because an account or lease depends on them: splits those in which
 * the old server runs the rest of a comment, so that Coffer runs it too.
 */
export function withCommentsSplit(statements: readonly string[]): string[] {
  const isSplit = (pieces: SqlPiece[]): boolean =>
    pieces.some((piece) => hidesCode(piece) && piece.text.startsWith("--")) && !pieces.some(isBlock);
  return statements.flatMap((stored) =>
    somePieces(stored, POSTGRESQL, isSplit)
      ? statementsOf([stored]).flatMap((text) => text.split(";").filter((part) => part.trim() !== ""))
      : [stored],
  );
}

const hidesCode = ({ kind, text }: SqlPiece): boolean => kind === "comment" && /;\s*(?!--)[^\s;]/.test(text);

/** Vault's PostgreSQL plugin does not split a statement that contains `END`, such as a `DO` block. */
const isBlock = ({ kind, text }: SqlPiece): boolean => kind !== "quoted" && /\bEND\b/.test(text);

function somePieces(stored: string, syntax: SqlSyntax, holds: (pieces: SqlPiece[]) => boolean): boolean {
  // The items of a JSON array are not split, even in base64.
  if (isTextArray(stored) || isTextArray(Buffer.from(stored, "base64").toString())) return false;
  try {
    return statementsOf([stored]).some((text) => holds(piecesOf(text, syntax)));
  } catch (error) {
    // Coffer cannot run the statement either.
    if (error instanceof VaultError) return false;
    throw error;
  }
}

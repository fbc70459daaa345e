// Fills placeholders such as `"{{name}}"` and `'{{password}}'` in role statements. Users control parts of
// names, and passwords may contain any character, so each value is quoted for its context.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { closingOf, piecesOf, type SqlPiece, type SqlSyntax } from "./sql-text.ts";

/** By placeholder. */
export type StatementValues = Readonly<Record<string, string>>;

const PLACEHOLDER = /\{\{([a-z_]+)\}\}/g;
/** Characters without a special meaning in any language. */
const HARMLESS = /^[\w.:+@ -]*$/;

/** @throws VaultError invalid_request if a value is not allowed at its place in the statement */
export function fillStatement(statement: string, values: StatementValues, syntax: SqlSyntax): string {
  return piecesOf(statement, syntax)
    .map((piece) => filled(piece, values, syntax))
    .join("");
}

/** Single statements, for servers that only accept one at a time. */
export function fillEach(statement: string, values: StatementValues, syntax: SqlSyntax): string[] {
  const statements = [""];
  const append = (text: string) => statements.push((statements.pop() ?? "") + text);
  for (const piece of piecesOf(statement, syntax)) {
    if (piece.kind !== "code") {
      append(filled(piece, values, syntax));
      continue;
    }
    for (const [at, code] of piece.text.split(";").entries()) {
      if (at > 0) statements.push("");
      append(fillCode(code, values, syntax));
    }
  }
  return statements.map((one) => one.trim()).filter((one) => one !== "");
}

function filled(piece: SqlPiece, values: StatementValues, syntax: SqlSyntax): string {
  switch (piece.kind) {
    case "comment":
      return piece.text;
    case "code":
      return fillCode(piece.text, values, syntax);
    case "dollar":
      return fillDollar(piece.text, values, syntax);
    case "quoted":
      return piece.quote + fillQuoted(piece, values, syntax) + closingOf(piece.quote);
  }
}

function fillQuoted(
  { quote, text, hasEscapes }: SqlPiece & { kind: "quoted" },
  values: StatementValues,
  syntax: SqlSyntax,
): string {
  const rest = text.replace(PLACEHOLDER, "");
  // A literal with quotes or semicolons may be code that runs later, where a value is unsafe.
  const isPlain = !/['"`;\\]/.test(rest);
  return replaced(text, values, (value, name) => {
    if (HARMLESS.test(value)) return value;
    if (!isPlain) throwInvalid(`{{${name}}} must stand alone between quotes`);
    return withoutEnd(value, quote, { ...syntax, hasBackslashes: hasEscapes });
  });
}

/** Picks another dollar tag if the content would close this one. */
function fillDollar(text: string, values: StatementValues, syntax: SqlSyntax): string {
  const isValue = text.replace(PLACEHOLDER, "") === "";
  const content = isValue ? replaced(text, values, (value) => value) : fillStatement(text, values, syntax);
  for (let at = 0; ; at++) {
    const tag = at === 0 ? "$$" : `$q${at}$`;
    if ((content + tag).indexOf(tag) === content.length) return tag + content + tag;
  }
}

/** Quotes an unquoted value, unless it is part of a word. */
function fillCode(text: string, values: StatementValues, syntax: SqlSyntax): string {
  return replaced(text, values, (value, name, at) => {
    const end = at + name.length + 4;
    const isPart = /[\w$&}]/.test(text.charAt(at - 1)) || /[\w${]/.test(text.charAt(end));
    if (isPart && /^\w+$/.test(value)) return value;
    if (isPart) throwInvalid(`{{${name}}} must stand alone, or between quotes`);
    const isName = name === "name" || name === "username";
    const bare = isName ? /^[A-Za-z_]\w*$/ : /^\d+$/;
    if (syntax.hasBareNames && (isName || name === "expiration") && bare.test(value)) return value;
    const quote = isName ? quoteOfNames(syntax) : "'";
    return quote + withoutEnd(value, quote, syntax) + closingOf(quote);
  });
}

function quoteOfNames({ isPostgresql, isTransact, hasBareNames, escapesQuotes }: SqlSyntax): string {
  if (isTransact) return "[";
  return isPostgresql || hasBareNames || escapesQuotes ? '"' : "'";
}

/** Escapes a value so that it cannot close its quotes. */
function withoutEnd(value: string, quote: string, { hasBackslashes, escapesQuotes }: SqlSyntax): string {
  const closing = closingOf(quote);
  const escaped = hasBackslashes ? value.replaceAll("\\", "\\\\") : value;
  return escaped.replaceAll(closing, (escapesQuotes ? "\\" : closing) + closing);
}

function replaced(
  text: string,
  values: StatementValues,
  write: (value: string, name: string, at: number) => string,
): string {
  // An account that logs in with a key must not also get a password that is easy to guess.
  const isForKeys = "public_key" in values || "subject" in values;
  return text.replace(PLACEHOLDER, (whole, name: string, at: number) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined && name === "password" && isForKeys)
      throwInvalid("{{password}} has no value here: see credential_type");
    if (value === undefined) return whole;
    if (value.includes("\0")) throwInvalid(`{{${name}}} contains a NUL character`);
    return write(value, name, at);
  });
}

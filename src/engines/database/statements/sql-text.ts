// Splits SQL into code, literals and comments, so that inserted values cannot change the statement.
import { throwInvalid } from "#lib/base/vault-error.ts";

export type SqlPiece =
  | { readonly kind: "code" | "comment"; readonly text: string }
  /** `text` is the content of the quotes. */
  | { readonly kind: "quoted"; readonly quote: string; readonly text: string; readonly hasEscapes: boolean }
  /** PostgreSQL's `$tag$ … $tag$`. */
  | { readonly kind: "dollar"; readonly text: string };

export interface SqlSyntax {
  /** A backslash in quotes changes the meaning of the next character. */
  readonly hasBackslashes: boolean;
  /** `$tag$ … $tag$`, nested comments, and `E'…'` strings with backslashes. */
  readonly isPostgresql: boolean;
  /** SQL Server: `[names]` and nested comments. */
  readonly isTransact?: true;
  /** Simple names are not quoted, since quoted names are case-sensitive. */
  readonly hasBareNames?: true;
  /** A quote in a literal is escaped with a backslash instead of being doubled. */
  readonly escapesQuotes?: true;
}

const QUOTES = "'\"`";

export function closingOf(quote: string): string {
  return quote === "[" ? "]" : quote;
}

/** @throws VaultError invalid_request when a quote or comment is not closed */
export function piecesOf(text: string, syntax: SqlSyntax): SqlPiece[] {
  return new SqlScanner(text, syntax).pieces();
}

class SqlScanner {
  readonly #text: string;
  readonly #syntax: SqlSyntax;
  readonly #pieces: SqlPiece[] = [];
  #codeFrom = 0;
  #at = 0;

  constructor(text: string, syntax: SqlSyntax) {
    this.#text = text;
    this.#syntax = syntax;
  }

  pieces(): SqlPiece[] {
    while (this.#at < this.#text.length) {
      const begin = this.#at;
      const piece = this.#special();
      if (!piece) {
        this.#at++;
        continue;
      }
      this.#takeCode(begin);
      this.#pieces.push(piece);
      this.#codeFrom = this.#at;
    }
    this.#takeCode(this.#text.length);
    return this.#pieces;
  }

  get #isMysql(): boolean {
    const { hasBackslashes, hasBareNames, escapesQuotes } = this.#syntax;
    return hasBackslashes && !hasBareNames && !escapesQuotes;
  }

  #takeCode(end: number): void {
    const text = this.#text.slice(this.#codeFrom, end);
    if (text !== "") this.#pieces.push({ kind: "code", text });
  }

  /** Reads the literal or comment that starts here; `undefined`: code. */
  #special(): SqlPiece | undefined {
    const character = this.#text.charAt(this.#at);
    const isBracket = character === "[" && this.#syntax.isTransact;
    if (QUOTES.includes(character) || isBracket) return this.#quoted(character);
    if (character === "$" && this.#syntax.isPostgresql) return this.#dollar();
    const two = this.#text.slice(this.#at, this.#at + 2);
    // A `/*!` of MySQL is executed.
    if (two === "/*" && this.#text.charAt(this.#at + 2) !== "!") return this.#comment(this.#endOfBlock());
    const isLine = two === "--" || (character === "#" && this.#isMysql);
    if (!isLine) return undefined;
    const end = this.#text.indexOf("\n", this.#at);
    return this.#comment(end < 0 ? this.#text.length : end);
  }

  #comment(end: number): SqlPiece {
    const text = this.#text.slice(this.#at, end);
    this.#at = end;
    return { kind: "comment", text };
  }

  #endOfBlock(): number {
    const isNested = this.#syntax.isPostgresql || this.#syntax.isTransact;
    let depth = 0;
    for (let at = this.#at; at < this.#text.length; at++) {
      const two = this.#text.slice(at, at + 2);
      if (two === "/*" && (depth === 0 || isNested)) depth++;
      else if (two === "*/") depth--;
      else continue;
      at++;
      if (depth === 0) return at + 1;
    }
    return throwInvalid("a comment is not closed");
  }

  #quoted(quote: string): SqlPiece {
    const closing = closingOf(quote);
    const isEscapeString =
      quote === "'" && /(?:^|[^\w$])[eE]$/.test(this.#text.slice(Math.max(0, this.#at - 2), this.#at));
    const hasEscapes =
      quote !== "`" && (this.#syntax.hasBackslashes || (this.#syntax.isPostgresql && isEscapeString));
    for (let at = this.#at + 1; at < this.#text.length; at++) {
      const character = this.#text.charAt(at);
      if (character === "\\" && hasEscapes) at++;
      else if (character === closing && this.#text.charAt(at + 1) === closing) at++;
      else if (character === closing) {
        const text = this.#text.slice(this.#at + 1, at);
        this.#at = at + 1;
        return { kind: "quoted", quote, text, hasEscapes };
      }
    }
    return throwInvalid(`a quote ${quote} is not closed`);
  }

  #dollar(): SqlPiece | undefined {
    if (/[\w$]/.test(this.#text.charAt(this.#at - 1))) return undefined;
    const tag = /^\$(?:[A-Za-z_]\w{0,62})?\$/.exec(this.#text.slice(this.#at, this.#at + 65))?.[0];
    if (tag === undefined) return undefined;
    const end = this.#text.indexOf(tag, this.#at + tag.length);
    if (end < 0) throwInvalid(`a quote ${tag} is not closed`);
    const text = this.#text.slice(this.#at + tag.length, end);
    this.#at = end + tag.length;
    return { kind: "dollar", text };
  }
}

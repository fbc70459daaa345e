// The token stream of a template, with backtracking, and the error messages of the parser.
import { firstRunes, fromBytes, runeCount } from "../text/byte-text.ts";
import { quote } from "../text/quoted.ts";
import { type Delimiters, Lexer } from "./lexer.ts";
import { TemplateError } from "./template-error.ts";
import { KEYWORDS, type Token, type TokenType } from "./token.ts";

const MAX_QUOTED = 10;

export class TokenStream {
  readonly #lexer: Lexer;
  readonly #name: string;
  readonly #tokens: Token[] = [];
  #at = 0;
  /** The line where the current action began; 0 outside an action. */
  actionLine = 0;

  constructor(text: string, options: { name: string; delimiters: Delimiters }) {
    this.#lexer = new Lexer(text, options.delimiters);
    this.#name = options.name;
  }

  next(): Token {
    const known = this.#tokens[this.#at];
    const token = known ?? this.#lexer.next();
    if (known === undefined) this.#tokens.push(token);
    this.#at++;
    return token;
  }

  back(): void {
    this.#at--;
  }

  /** For `returnTo`. */
  get mark(): number {
    return this.#at;
  }

  returnTo(mark: number): void {
    this.#at = mark;
  }

  peek(): Token {
    const token = this.next();
    this.back();
    return token;
  }

  nextNonSpace(): Token {
    for (;;) {
      const token = this.next();
      if (token.type !== "space") return token;
    }
  }

  peekNonSpace(): Token {
    const token = this.nextNonSpace();
    this.back();
    return token;
  }

  expect(types: readonly TokenType[], context: string): Token {
    const token = this.nextNonSpace();
    return types.includes(token.type) ? token : this.unexpected(token, context);
  }

  /** Reports the line of the last token that was read. */
  fail(message: string): never {
    const line = this.#tokens.at(-1)?.line ?? 1;
    throw new TemplateError(fromBytes(`parse: template: ${this.#name}:${line}: ${message}`), { line });
  }

  unexpected(token: Token, context: string): never {
    if (token.type !== "error") return this.fail(`unexpected ${describeToken(token)} in ${context}`);
    if (this.actionLine === 0 || this.actionLine === token.line) return this.fail(token.text);
    const start = `started at ${this.#name}:${this.actionLine}`;
    return this.fail(`${token.text} ${token.text.endsWith(" action") ? "" : "in action "}${start}`);
  }
}

function describeToken({ type, text }: Token): string {
  if (type === "end of text") return "EOF";
  if (KEYWORDS.has(type)) return `<${text}>`;
  return runeCount(text) > MAX_QUOTED ? `${quote(firstRunes(text, MAX_QUOTED))}...` : quote(text);
}

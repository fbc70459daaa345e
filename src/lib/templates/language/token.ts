export type TokenType =
  | "error"
  | "end of text"
  | "text"
  | "left delimiter"
  | "right delimiter"
  | "space"
  | "left parenthesis"
  | "right parenthesis"
  | "pipe"
  | "assign"
  | "declare"
  | "sign"
  | "boolean"
  | "character"
  | "number"
  | "string"
  | "raw string"
  | "identifier"
  | "field"
  | "variable"
  | Keyword;

type Keyword =
  | "."
  | "block"
  | "break"
  | "continue"
  | "define"
  | "else"
  | "end"
  | "if"
  | "nil"
  | "range"
  | "template"
  | "with";

export const KEYWORDS: ReadonlySet<string> = new Set<Keyword>([
  ".",
  "block",
  "break",
  "continue",
  "define",
  "else",
  "end",
  "if",
  "nil",
  "range",
  "template",
  "with",
]);

export interface Token {
  type: TokenType;
  /** In bytes from the start of the template. */
  position: number;
  /** The source text, or the message of an error. */
  text: string;
  line: number;
}

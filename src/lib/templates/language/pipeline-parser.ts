// Parses the inside of an action: variables, commands, operands.
import { MAX_INT64, MAX_UINT64, MIN_INT64, parseFloat64, parseInteger } from "../text/number-text.ts";
import { quote, unquote, unquoteRune } from "../text/quoted.ts";
import {
  type ChainNode,
  type CommandNode,
  describe,
  type NumberNode,
  type Operand,
  type PipelineNode,
} from "./node.ts";
import type { Token, TokenType } from "./token.ts";
import type { TokenStream } from "./token-stream.ts";

const MAX_PARENTHESES_DEPTH = 500;
const OPERANDS: ReadonlySet<TokenType> = new Set([
  "boolean",
  "character",
  ".",
  "field",
  "identifier",
  "number",
  "nil",
  "raw string",
  "string",
  "variable",
  "left parenthesis",
]);
/** Operands that cannot take a piped value. */
const VALUES: ReadonlySet<Operand["kind"]> = new Set(["boolean", "dot", "nil", "number", "string"]);

export class PipelineParser {
  readonly #tokens: TokenStream;
  readonly #isFunction: (name: string) => boolean;
  /** Variables that are currently declared. */
  variables: string[] = ["$"];
  #depth = 0;

  constructor(tokens: TokenStream, isFunction: (name: string) => boolean) {
    this.#tokens = tokens;
    this.#isFunction = isFunction;
  }

  /** @param context for messages; `range` may declare two variables */
  parse(context: string, end: TokenType = "right delimiter"): PipelineNode {
    const { position } = this.#tokens.peekNonSpace();
    const { variables, isAssignment } = this.#declarations(context);
    const commands: CommandNode[] = [];
    for (;;) {
      const token = this.#tokens.nextNonSpace();
      if (token.type === end) break;
      if (!OPERANDS.has(token.type)) return this.#tokens.unexpected(token, context);
      this.#tokens.back();
      commands.push(this.#command());
    }
    this.#check(commands, context);
    return { kind: "pipeline", position, variables, isAssignment, commands };
  }

  #check(commands: readonly CommandNode[], context: string): void {
    if (commands.length === 0) this.#tokens.fail(`missing value for ${context}`);
    const stage = commands.findIndex((command, index) => index > 0 && VALUES.has(command.operands[0].kind));
    if (stage > 0) this.#tokens.fail(`non executable command in pipeline stage ${stage + 1}`);
  }

  #declarations(context: string): { variables: string[]; isAssignment: boolean } {
    const variables: string[] = [];
    for (;;) {
      const variable = this.#tokens.peekNonSpace();
      if (variable.type !== "variable") return { variables, isAssignment: false };
      const { mark } = this.#tokens;
      this.#tokens.next();
      const next = this.#tokens.peekNonSpace();
      const isComma = next.type === "sign" && next.text === ",";
      if (next.type !== "assign" && next.type !== "declare" && !isComma) {
        this.#tokens.returnTo(mark);
        return { variables, isAssignment: false };
      }
      this.#tokens.nextNonSpace();
      variables.push(variable.text);
      this.variables.push(variable.text);
      if (!isComma) return { variables, isAssignment: next.type === "assign" };
      this.#checkComma(context, variables.length);
    }
  }

  #checkComma(context: string, declared: number): void {
    if (context !== "range" || declared >= 2) this.#tokens.fail(`too many declarations in ${context}`);
    const { type } = this.#tokens.peekNonSpace();
    if (type === "variable" || type === "right delimiter" || type === "right parenthesis") return;
    this.#tokens.fail("range can only initialize variables");
  }

  #command(): CommandNode {
    const { position } = this.#tokens.peekNonSpace();
    const operands: Operand[] = [];
    for (;;) {
      this.#tokens.peekNonSpace();
      const operand = this.#operand();
      if (operand) operands.push(operand);
      const token = this.#tokens.next();
      if (token.type === "space") continue;
      if (token.type === "right delimiter" || token.type === "right parenthesis") this.#tokens.back();
      else if (token.type !== "pipe") this.#tokens.unexpected(token, "operand");
      break;
    }
    const [first, ...others] = operands;
    if (first === undefined) return this.#tokens.fail("empty command");
    return { kind: "command", position, operands: [first, ...others] };
  }

  /** A term and the fields after it. */
  #operand(): Operand | undefined {
    const term = this.#term();
    const { type, position } = this.#tokens.peek();
    if (term === undefined || type !== "field") return term;
    const fields: string[] = [];
    while (this.#tokens.peek().type === "field") fields.push(this.#tokens.next().text.slice(1));
    if (VALUES.has(term.kind)) return this.#tokens.fail(`unexpected . after term ${quote(describe(term))}`);
    if (term.kind === "field" || term.kind === "variable") {
      return { ...term, position, fields: [...term.fields, ...fields] };
    }
    return { kind: "chain", position, of: term, fields } satisfies ChainNode;
  }

  #term(): Operand | undefined {
    const token = this.#tokens.nextNonSpace();
    const { position, text } = token;
    switch (token.type) {
      case "identifier":
        if (!this.#isFunction(text)) this.#tokens.fail(`function ${quote(text)} not defined`);
        return { kind: "identifier", position, name: text };
      case "variable":
        if (!this.variables.includes(text)) this.#tokens.fail(`undefined variable ${quote(text)}`);
        return { kind: "variable", position, name: text, fields: [] };
      case "field":
        return { kind: "field", position, fields: [text.slice(1)] };
      case "left parenthesis":
        return this.#parenthesized();
      default:
        return this.#literal(token);
    }
  }

  #parenthesized(): PipelineNode {
    if (++this.#depth > MAX_PARENTHESES_DEPTH) this.#tokens.fail("max expression depth exceeded");
    const pipeline = this.parse("parenthesized pipeline", "right parenthesis");
    this.#depth--;
    return pipeline;
  }

  #literal(token: Token): Operand | undefined {
    const { position, text } = token;
    switch (token.type) {
      case ".":
        return { kind: "dot", position, text, value: null };
      case "nil":
        return { kind: "nil", position, text, value: null };
      case "boolean":
        return { kind: "boolean", position, text, value: text === "true" };
      case "string":
      case "raw string":
        return {
          kind: "string",
          position,
          text,
          value: unquote(text) ?? this.#tokens.fail("invalid syntax"),
        };
      case "number":
      case "character": {
        const number = token.type === "number" ? readNumber(text, position) : readCharacter(text, position);
        return typeof number === "string" ? this.#tokens.fail(number) : number;
      }
      default:
        this.#tokens.back();
        return undefined;
    }
  }
}

/**
 * Reads a number or character literal as all types that it fits: its use decides which applies.
 * @returns a message if the text is not a number
 */
function readNumber(text: string, position: number): NumberNode | string {
  const integer = parseInteger(text, { isLiteral: true });
  const unsigned = parseInteger(text, { isLiteral: true, isUnsigned: true });
  if (typeof integer === "bigint") return numberOf(integer, { text, position });
  if (typeof unsigned === "bigint") return numberOf(unsigned, { text, position });
  const float = parseFloat64(text);
  if (typeof float === "string") return `illegal number syntax: ${quote(text)}`;
  if (!/[.eEpP]/.test(text)) return `integer overflow: ${quote(text)}`;
  const whole = Number.isInteger(float) ? BigInt(float) : undefined;
  return { kind: "number", position, text, float, ...integerForms(whole) };
}

/** The value of a character in single quotes is its code point. */
function readCharacter(text: string, position: number): NumberNode | string {
  const code = unquoteRune(text);
  if (code === undefined) return "invalid syntax";
  if (code === "malformed") return `malformed character constant: ${text}`;
  return numberOf(BigInt(code), { text, position });
}

function numberOf(value: bigint, { text, position }: { text: string; position: number }): NumberNode {
  return { kind: "number", position, text, float: Number(value), ...integerForms(value) };
}

function integerForms(value: bigint | undefined): Pick<NumberNode, "integer" | "unsigned"> {
  const isSigned = value !== undefined && value >= MIN_INT64 && value <= MAX_INT64;
  const isUnsigned = value !== undefined && value >= 0n && value <= MAX_UINT64;
  return { integer: isSigned ? value : undefined, unsigned: isUnsigned ? value : undefined };
}

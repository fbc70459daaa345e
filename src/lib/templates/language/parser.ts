// Parses tokens into the syntax tree of a template (grammar: https://pkg.go.dev/text/template, "Actions").
import { trimSpace } from "../text/letters.ts";
import { quote, unquote } from "../text/quoted.ts";
import type { Delimiters } from "./lexer.ts";
import type { BranchNode, PipelineNode, Statement, TemplateNode } from "./node.ts";
import { PipelineParser } from "./pipeline-parser.ts";
import type { Token } from "./token.ts";
import { TokenStream } from "./token-stream.ts";

export interface ParserOptions {
  /** Name of the template, for messages. */
  name: string;
  delimiters: Delimiters;
  isFunction: (name: string) => boolean;
}

/** A byte text with the name that messages give it. */
interface Source {
  readonly name: string;
  readonly text: string;
}

interface ParsedTemplate {
  /** The text that defines it. */
  readonly source: Source;
  readonly statements: readonly Statement[];
}

/** The outermost template and those that it defines, by name. */
export type Templates = ReadonlyMap<string, ParsedTemplate>;

const MAX_BLOCK_DEPTH = 500;
const STRINGS = ["string", "raw string"] as const;

/** @param text a byte text. @throws TemplateError */
export function parseTemplate(text: string, options: ParserOptions): Templates {
  return new Parser(text, options).parse();
}

/** Merges the templates of several sources. A later non-empty one replaces an earlier one of its name. */
export function joinTemplates(texts: readonly Templates[]): Templates {
  const joined = new Map<string, ParsedTemplate>();
  for (const [name, template] of texts.flatMap((templates) => [...templates]))
    if (!joined.has(name) || !isEmpty(template.statements)) joined.set(name, template);
  return joined;
}

/** `{{end}}` or `{{else}}`. */
interface Terminator {
  kind: "end" | "else";
}

class Parser {
  readonly #tokens: TokenStream;
  readonly #pipelines: PipelineParser;
  readonly #source: Source;
  readonly #templates = new Map<string, ParsedTemplate>();
  #ranges = 0;
  #depth = 0;

  constructor(text: string, options: ParserOptions) {
    this.#tokens = new TokenStream(text, options);
    this.#pipelines = new PipelineParser(this.#tokens, options.isFunction);
    this.#source = { name: options.name, text };
  }

  parse(): Templates {
    const statements: Statement[] = [];
    while (this.#tokens.peek().type !== "end of text") {
      if (this.#definition()) continue;
      const statement = this.#statement();
      if (isTerminator(statement)) return this.#tokens.fail(`unexpected {{${statement.kind}}}`);
      statements.push(statement);
    }
    this.#add(this.#source.name, statements);
    return this.#templates;
  }

  #definition(): boolean {
    const { mark } = this.#tokens;
    if (this.#tokens.next().type !== "left delimiter" || this.#tokens.nextNonSpace().type !== "define") {
      this.#tokens.returnTo(mark);
      return false;
    }
    const name = this.#unquoted(this.#tokens.expect(STRINGS, "define clause"));
    this.#tokens.expect(["right delimiter"], "define clause");
    this.#add(name, this.#ownScope("define clause"));
    return true;
  }

  /** Parses statements up to `{{end}}` that cannot use outer variables and loops. */
  #ownScope(context: string): Statement[] {
    const ranges = this.#ranges;
    this.#ranges = 0;
    const outer = this.#pipelines.variables;
    this.#pipelines.variables = ["$"];
    const { statements, terminator } = this.#statements();
    if (terminator.kind !== "end") return this.#tokens.fail(`unexpected {{else}} in ${context}`);
    this.#pipelines.variables = outer;
    this.#ranges = ranges;
    return statements;
  }

  #add(name: string, statements: readonly Statement[]): void {
    const known = this.#templates.get(name);
    if (known === undefined || isEmpty(known.statements))
      this.#templates.set(name, { source: this.#source, statements });
    else if (!isEmpty(statements)) {
      this.#tokens.fail(`template: multiple definition of template ${quote(name)}`);
    }
  }

  #unquoted(token: Token): string {
    return unquote(token.text) ?? this.#tokens.fail("invalid syntax");
  }

  #statements(): { statements: Statement[]; terminator: Terminator } {
    if (++this.#depth > MAX_BLOCK_DEPTH)
      this.#tokens.fail(`blocks are nested more than ${MAX_BLOCK_DEPTH} levels deep`);
    const statements: Statement[] = [];
    while (this.#tokens.peekNonSpace().type !== "end of text") {
      const statement = this.#statement();
      if (isTerminator(statement)) {
        this.#depth--;
        return { statements, terminator: statement };
      }
      statements.push(statement);
    }
    return this.#tokens.fail("unexpected EOF");
  }

  #statement(): Statement | Terminator {
    const token = this.#tokens.nextNonSpace();
    if (token.type === "text") return { kind: "text", position: token.position, text: token.text };
    if (token.type !== "left delimiter") return this.#tokens.unexpected(token, "input");
    this.#tokens.actionLine = token.line;
    const statement = this.#action();
    this.#tokens.actionLine = 0;
    return statement;
  }

  #action(): Statement | Terminator {
    const token = this.#tokens.nextNonSpace();
    switch (token.type) {
      case "if":
      case "with":
      case "range":
        return this.#branch(token.type);
      case "break":
      case "continue":
        return this.#jump(token, token.type);
      case "else":
        return this.#otherwise();
      case "end":
        this.#tokens.expect(["right delimiter"], "end");
        return { kind: "end" };
      case "template":
        return this.#template();
      case "block":
        return this.#block();
      default:
        this.#tokens.back();
        return { kind: "action", position: token.position, pipeline: this.#pipelines.parse("command") };
    }
  }

  #jump(token: Token, kind: "break" | "continue"): Statement {
    const next = this.#tokens.nextNonSpace();
    if (next.type !== "right delimiter") return this.#tokens.unexpected(next, `{{${kind}}}`);
    if (this.#ranges === 0) return this.#tokens.fail(`{{${kind}}} outside {{range}}`);
    return { kind, position: token.position };
  }

  /** `{{else if …}}` leaves its `if` to the caller. */
  #otherwise(): Terminator {
    const next = this.#tokens.peekNonSpace();
    if (next.type !== "if" && next.type !== "with") this.#tokens.expect(["right delimiter"], "else");
    return { kind: "else" };
  }

  #branch(kind: BranchNode["kind"]): BranchNode {
    const declared = this.#pipelines.variables.length;
    const pipeline = this.#pipelines.parse(kind);
    if (kind === "range") this.#ranges++;
    const { statements: body, terminator } = this.#statements();
    if (kind === "range") this.#ranges--;
    const otherwise = terminator.kind === "else" ? this.#elseOf(kind) : undefined;
    this.#pipelines.variables.length = declared;
    return { kind, position: pipeline.position, pipeline, body, otherwise };
  }

  #elseOf(kind: BranchNode["kind"]): Statement[] {
    if (kind !== "range" && this.#tokens.peek().type === kind) {
      this.#tokens.next();
      if (++this.#depth > MAX_BLOCK_DEPTH)
        this.#tokens.fail(`more than ${MAX_BLOCK_DEPTH} branches of else ${kind}`);
      const branch = this.#branch(kind);
      this.#depth--;
      return [branch];
    }
    const { statements, terminator } = this.#statements();
    if (terminator.kind !== "end") return this.#tokens.fail("expected end; found {{else}}");
    return statements;
  }

  #template(): TemplateNode {
    const token = this.#tokens.nextNonSpace();
    const name = this.#templateName(token, "template clause");
    let pipeline: PipelineNode | undefined;
    if (this.#tokens.nextNonSpace().type !== "right delimiter") {
      this.#tokens.back();
      pipeline = this.#pipelines.parse("template clause");
    }
    return { kind: "template", position: token.position, name, pipeline };
  }

  #block(): TemplateNode {
    const token = this.#tokens.nextNonSpace();
    const name = this.#templateName(token, "block clause");
    const pipeline = this.#pipelines.parse("block clause");
    this.#add(name, this.#ownScope("block clause"));
    return { kind: "template", position: token.position, name, pipeline };
  }

  #templateName(token: Token, context: string): string {
    const isString = token.type === "string" || token.type === "raw string";
    return isString ? this.#unquoted(token) : this.#tokens.unexpected(token, context);
  }
}

const isTerminator = (statement: Statement | Terminator): statement is Terminator =>
  statement.kind === "end" || statement.kind === "else";

/** A template with only white space can be redefined. */
const isEmpty = (statements: readonly Statement[]): boolean =>
  statements.every((statement) => statement.kind === "text" && trimSpace(statement.text) === "");

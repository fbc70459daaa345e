// Converts YAML to plain data. Scalars other than null stay as written (1.10 and 0123 are strings), and
// syntax that may have swallowed part of an unquoted password is reported.
import type { Alias, LineCounter, ParsedNode, Scalar, YAMLError, YAMLMap } from "yaml";
import { isRecord } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type Fault, UnreadableFile, type Warning, warningsAt } from "./secret-file.ts";

type Yaml = Pick<typeof import("yaml"), "isAlias" | "isMap" | "isScalar">;

const HARMLESS_TAG = /^tag:yaml\.org,2002:(str|int|float|bool|null|timestamp|binary|map|seq)$/;

interface YamlFile {
  /** Without empty ones, which tools such as Helm write. */
  readonly documents: readonly unknown[];
  readonly warnings: readonly Warning[];
}

export async function parseYaml(text: string): Promise<YamlFile> {
  checkLimit(text.length, LIMITS.yaml);
  const { Composer, isAlias, isMap, isScalar, Lexer, LineCounter, Parser } = await import("yaml");
  let tokens = 0;
  for (const _ of new Lexer().lex(text)) checkLimit(++tokens, LIMITS.yamlTokens);
  const lineCounter = new LineCounter();
  // The library's check for duplicate keys and its alias lookup take quadratic time.
  const composer = new Composer({
    schema: "failsafe",
    uniqueKeys: false,
    keepSourceTokens: true,
  });
  const parsed = composer.compose(new Parser(lineCounter.addNewLine).parse(text), true, text.length);
  const converter = new Converter({ isAlias, isMap, isScalar }, lineCounter);
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line;
  const documents: unknown[] = [];
  withinDepth(() => {
    for (const { errors, contents } of parsed) {
      if (errors[0]) rejectSyntax(errors[0], text, lineAt(errors[0].pos[0]));
      const data = converter.document(contents);
      if (data !== "") documents.push(data);
    }
  });
  const linesOf = (nodes: Iterable<ParsedNode>) => Array.from(nodes, ({ range }) => lineAt(range[0]));
  // YAML 1.1 libraries such as PyYAML write these as line breaks and indent after them. YAML 1.2 has text.
  const breaks = Array.from(text.matchAll(/[\u0085\u2028\u2029][^\n]*/g), ({ index }) => lineAt(index));
  const warnings = warningsAt({
    comment: linesOf([...converter.commented].filter((node) => mayContinueInComment(node, text))),
    anchor: linesOf(converter.unusedAnchors),
    disputed: [...breaks, ...linesOf([...converter.multiline].filter((node) => losesWhitespace(node, text)))],
  });
  return { documents, warnings };
}

/** The library's messages quote the text, so they are not passed on. */
function rejectSyntax({ code }: YAMLError, text: string, line: number): never {
  if (code === "RESOURCE_EXHAUSTION") checkLimit(Number.POSITIVE_INFINITY, LIMITS.depth);
  let cause = "";
  if (code === "TAB_AS_INDENT") cause = " is indented with a tab instead of spaces";
  else if (text.split("\n", line).at(-1)?.includes("\u00a0")) cause = " has a no-break space (U+00A0)";
  throw new UnreadableFile("not valid", `line ${line}${cause}`);
}

function mayContinueInComment({ range, source }: Scalar.Parsed, text: string): boolean {
  // The library also attaches comments from the following lines.
  const comment = source === "" ? /[ \t]*#\S/y : /[ \t]*#/y;
  comment.lastIndex = range[1];
  return comment.test(text);
}

/** Checks only the syntax, so the text may have tags and several documents. @returns the line of an error */
export async function lineOfYamlError(text: string): Promise<number | undefined> {
  const { LineCounter, parseAllDocuments } = await import("yaml");
  const lineCounter = new LineCounter();
  const options = { lineCounter, uniqueKeys: false, prettyErrors: false };
  const [error] = withinDepth(() => parseAllDocuments(text, options)).flatMap(({ errors }) => errors);
  return error && lineCounter.linePos(error.pos[0]).line;
}

/** The library drops whitespace in two forms in which libyaml keeps it. */
function losesWhitespace(node: Scalar.Parsed, text: string): boolean {
  if (node.type !== "QUOTE_DOUBLE") return losesSpaces(node, text);
  return /\\\r?\n[ \t]*\r?\n/.test(text.slice(node.range[0], node.range[1]).replaceAll("\\\\", ""));
}

/** Whether a block with an indentation indicator ends with more lines of spaces than its value. */
function losesSpaces({ srcToken, range: [start, end], source }: Scalar.Parsed, text: string): boolean {
  const [, indicator] = /^[|>][+-]?(\d)/.exec(text.slice(start, start + 3)) ?? [];
  if (indicator === undefined || srcToken?.type !== "block-scalar") return false;
  // The node's range may exclude these lines.
  const following = /[ \r\n]*/y;
  following.lastIndex = end;
  const rest = following.exec(text)?.[0] ?? "";
  const isLast = end + rest.length === text.length;
  const written = text.slice(start, end) + (isLast ? rest : rest.slice(0, rest.lastIndexOf("\n") + 1));
  return finalSpaceLines(written, srcToken.indent + Number(indicator)) > finalSpaceLines(source, 0);
}

/** Counts the lines after the last text that have more than `indent` spaces. */
function finalSpaceLines(text: string, indent: number): number {
  const lines = text.split(/\r?\n/);
  const lastText = lines.findLastIndex((line) => /[^ ]/.test(line));
  return lines.slice(lastText + 1).filter((line) => line.length > indent).length;
}

/** The library reports a stack overflow in its composer, but not in its parser. */
function withinDepth<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof RangeError) checkLimit(Number.POSITIVE_INFINITY, LIMITS.depth);
    throw error;
  }
}

function isNull({ type, source, tag }: Scalar.Parsed): boolean {
  return type === "PLAIN" && /^(null|Null|NULL|~)$/.test(source) && (tag?.endsWith(":null") ?? true);
}

class Converter {
  /** Unquoted values that have a comment. */
  readonly commented = new Set<Scalar.Parsed>();
  /** Blocks and double-quoted strings. */
  readonly multiline = new Set<Scalar.Parsed>();
  /** `password: &abc def` may be meant as a password. */
  readonly unusedAnchors = new Set<ParsedNode>();
  readonly #yaml: Yaml;
  readonly #lines: LineCounter;
  readonly #anchors = new Map<string, ParsedNode>();
  readonly #targets = new Map<Alias, ParsedNode>();
  readonly #visited = new Set<ParsedNode>();
  #values = 0;
  #characters = 0;

  constructor(yaml: Yaml, lines: LineCounter) {
    this.#yaml = yaml;
    this.#lines = lines;
  }

  document(root: ParsedNode | null): unknown {
    this.#anchors.clear();
    return this.#convert(root, 0);
  }

  #convert(node: ParsedNode | null, depth: number): unknown {
    checkLimit(depth, LIMITS.depth);
    checkLimit(++this.#values, LIMITS.values);
    if (node === null) return "";
    if (this.#yaml.isAlias(node)) return this.#convert(this.#targetOf(node), depth);
    if (node.tag !== undefined && !HARMLESS_TAG.test(node.tag))
      this.#reject("needs quotes", node, " has an unknown tag, which starts with !");
    if (node.anchor && !this.#visited.has(node)) {
      this.#visited.add(node);
      this.#anchors.set(node.anchor, node);
      if (this.#yaml.isScalar(node) && node.type === "PLAIN") this.unusedAnchors.add(node);
    }
    if (this.#yaml.isScalar(node)) {
      const text = this.#scalar(node);
      return isNull(node) ? null : text;
    }
    if (this.#yaml.isMap(node)) return this.#mapping(node, depth + 1);
    return node.items.map((item) => this.#convert(item, depth + 1));
  }

  #targetOf(alias: Alias.Parsed): ParsedNode {
    const target = this.#targets.get(alias) ?? this.#anchors.get(alias.source);
    if (!target) return this.#reject("needs quotes", alias, " has an unknown alias, which starts with *");
    this.#targets.set(alias, target);
    this.unusedAnchors.delete(target);
    return target;
  }

  #scalar(node: Scalar.Parsed): string {
    if (node.type === "PLAIN" && node.comment) this.commented.add(node);
    if (node.type !== "PLAIN" && node.type !== "QUOTE_SINGLE") this.multiline.add(node);
    this.#characters += node.source.length;
    checkLimit(this.#characters, LIMITS.text);
    return node.source;
  }

  #mapping(node: YAMLMap.Parsed, depth: number): unknown {
    const own = new Map<string, unknown>();
    const merged = new Map<string, unknown>();
    for (const { key, value } of node.items) {
      // A key such as `null` is a name.
      const name = this.#convert(key, depth) ?? (this.#yaml.isScalar(key) ? key.source : undefined);
      // `password: {abc}` is a mapping whose key is the password.
      if (typeof name !== "string" || value === null)
        return this.#reject("needs quotes", node, " has a mapping without a name or value");
      checkLimit(name.length, LIMITS.path);
      if (own.has(name)) this.#reject("duplicate key", key);
      // `{msg:"Note: hi"}` has the key `msg:"Note`.
      if (this.#yaml.isScalar(key) && key.type === "PLAIN" && /:["']/.test(name))
        this.#reject("needs quotes", key);
      const data = this.#convert(value, depth);
      if (name === "<<" && this.#yaml.isScalar(key) && key.type === "PLAIN") this.#merge(merged, data, key);
      else own.set(name, data);
    }
    return Object.fromEntries([...merged, ...own]);
  }

  /** Earlier sources take precedence. */
  #merge(merged: Map<string, unknown>, sources: unknown, key: ParsedNode): void {
    for (const source of [sources].flat()) {
      if (!isRecord(source)) this.#reject("not valid", key);
      for (const [name, value] of Object.entries(source)) if (!merged.has(name)) merged.set(name, value);
    }
  }

  #reject(fault: Fault, node: ParsedNode, cause = ""): never {
    throw new UnreadableFile(fault, `line ${this.#lines.linePos(node.range[0]).line}${cause}`);
  }
}

// Converts YAML to plain data. Scalars other than null stay as written (1.10 and 0123 are strings), and
// syntax that would swallow part of an unquoted password is rejected.
import type { Alias, Document, LineCounter, ParsedNode, Scalar, YAMLMap } from "yaml";
import { isRecord } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type Content, type Fault, UnreadableFile } from "./secret-file.ts";

type Yaml = Pick<typeof import("yaml"), "isAlias" | "isMap" | "isScalar">;

const HARMLESS_TAG = /^tag:yaml\.org,2002:(str|int|float|bool|null|timestamp|map|seq)$/;

/**
 * @param onDropped gets each line with text that may be meant as part of an unquoted value: a comment after
 * it or, in settings, an unused anchor before it. In secrets, such an anchor is rejected.
 * @param onDisputed gets the error for a value on which YAML parsers disagree. By default it is thrown.
 */
export async function parseYaml(
  text: string,
  content: Content = "secrets",
  onDropped?: (line: number, what: "comment" | "anchor") => void,
  onDisputed?: (error: UnreadableFile) => void,
): Promise<unknown> {
  checkLimit(text.length, LIMITS.yaml);
  reporting(onDisputed, () => rejectUnicodeLineBreaks(text));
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
  const documents = composer.compose(new Parser(lineCounter.addNewLine).parse(text), true, text.length);
  // Tools such as Helm write empty documents around the real one.
  const isEmpty = ({ errors, contents }: Document.Parsed): boolean =>
    errors.length === 0 &&
    (contents === null ||
      (isScalar(contents) && contents.range[0] === contents.range[1] && !contents.tag && !contents.anchor));
  const [first, second] = withinDepth(() => firstTwo(documents, isEmpty));
  const [error] = first?.errors ?? [];
  if (error?.code === "RESOURCE_EXHAUSTION") checkLimit(Number.POSITIVE_INFINITY, LIMITS.depth);
  // The library's messages quote the text.
  if (error) throw new UnreadableFile("not valid", `line ${lineCounter.linePos(error.pos[0]).line}`);
  if (second) {
    const { line } = lineCounter.linePos(second.range[0]);
    throw new UnreadableFile("exceeds a limit", `one YAML document per file (line ${line})`);
  }
  const converter = new Converter({ isAlias, isMap, isScalar }, lineCounter, content);
  const data = converter.document(first?.contents ?? null);
  for (const node of converter.multiline)
    reporting(onDisputed, () => rejectLostWhitespace(node, text, lineCounter));
  const comment = /[ \t]*#(\S)?/y;
  for (const { range, source } of converter.commented) {
    // The library also attaches comments from the following lines.
    comment.lastIndex = range[1];
    const [found, word] = comment.exec(text) ?? [];
    const { line } = lineCounter.linePos(range[1]);
    if (found && source !== "") onDropped?.(line, "comment");
    // `password: #abc` is an empty value with a comment.
    else if (word) throw new UnreadableFile("needs quotes", `line ${line}`);
  }
  for (const { range } of converter.unusedAnchors) onDropped?.(lineCounter.linePos(range[0]).line, "anchor");
  return data;
}

/** Checks only the syntax, so the text may have tags and several documents. @returns the line of an error */
export async function lineOfYamlError(text: string): Promise<number | undefined> {
  const { LineCounter, parseAllDocuments } = await import("yaml");
  const lineCounter = new LineCounter();
  const options = { lineCounter, uniqueKeys: false, prettyErrors: false };
  const [error] = withinDepth(() => parseAllDocuments(text, options)).flatMap(({ errors }) => errors);
  return error && lineCounter.linePos(error.pos[0]).line;
}

function reporting(report: ((error: UnreadableFile) => void) | undefined, check: () => void): void {
  try {
    check();
  } catch (error) {
    if (!report || !(error instanceof UnreadableFile)) throw error;
    report(error);
  }
}

/** YAML 1.1 libraries such as PyYAML write these as line breaks and indent after them. YAML 1.2 has text. */
function rejectUnicodeLineBreaks(text: string): void {
  const at = text.search(/[\u0085\u2028\u2029]/);
  if (at < 0) return;
  const code = text.charCodeAt(at).toString(16).padStart(4, "0");
  const line = text.slice(0, at).split("\n").length;
  throw new UnreadableFile(
    "not valid",
    `line ${line} has U+${code}, which must be \\u${code} in double quotes`,
  );
}

/** The library drops whitespace in two forms in which libyaml keeps it. */
function rejectLostWhitespace(node: Scalar.Parsed, text: string, lines: LineCounter): void {
  const reject = (reason: string): never => {
    throw new UnreadableFile("not valid", `the value on line ${lines.linePos(node.range[0]).line} ${reason}`);
  };
  if (node.type === "QUOTE_DOUBLE") {
    const written = text.slice(node.range[0], node.range[1]).replaceAll("\\\\", "");
    if (/\\\r?\n[ \t]*\r?\n/.test(written)) reject("has an empty line after a backslash; write it as \\n");
  } else if (losesSpaces(node, text)) reject("ends with a line of spaces; write it in double quotes");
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

/** Stops early, because a file can have a million documents. */
function firstTwo(
  documents: Iterable<Document.Parsed>,
  isEmpty: (document: Document.Parsed) => boolean,
): Document.Parsed[] {
  const found: Document.Parsed[] = [];
  for (const document of documents) if (!isEmpty(document) && found.push(document) === 2) break;
  return found;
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
  /** `password: &abc def` is more likely a password than an anchor. */
  readonly unusedAnchors = new Set<ParsedNode>();
  readonly #yaml: Yaml;
  readonly #lines: LineCounter;
  readonly #isSettings: boolean;
  readonly #anchors = new Map<string, ParsedNode>();
  readonly #targets = new Map<Alias, ParsedNode>();
  readonly #visited = new Set<ParsedNode>();
  #values = 0;
  #characters = 0;

  constructor(yaml: Yaml, lines: LineCounter, content: Content) {
    this.#isSettings = content === "settings";
    this.#yaml = yaml;
    this.#lines = lines;
  }

  document(root: ParsedNode | null): unknown {
    const data = this.#convert(root, 0);
    for (const node of this.unusedAnchors)
      if (!this.#isSettings || (this.#yaml.isScalar(node) && node.source === ""))
        this.#reject("needs quotes", node);
    return data;
  }

  #convert(node: ParsedNode | null, depth: number): unknown {
    checkLimit(depth, LIMITS.depth);
    checkLimit(++this.#values, LIMITS.values);
    if (node === null) return "";
    if (this.#yaml.isAlias(node)) return this.#convert(this.#targetOf(node), depth);
    if (node.tag !== undefined && !HARMLESS_TAG.test(node.tag)) this.#reject("needs quotes", node);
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
    if (!target) return this.#reject("needs quotes", alias);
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
      if (typeof name !== "string" || value === null) return this.#reject("needs quotes", node);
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

  #reject(fault: Fault, node: ParsedNode): never {
    throw new UnreadableFile(fault, `line ${this.#lines.linePos(node.range[0]).line}`);
  }
}

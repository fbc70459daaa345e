// Parses YAML as leniently as go-yaml does: within brackets and quotes, lines may begin left of the key that
// they belong to. `key: {{ .Data | toJSONPretty }}` produces such text.
import type { Document, Lexer, LineCounter, YAMLError } from "yaml";
import { yaml } from "../lazy-packages.ts";

export interface YamlFault {
  /** As reported by go-yaml; 0 if it reports none. */
  line: number;
  reason: string;
}

/** Private members of the lexer. The version of the package is pinned. */
interface Indentation {
  indentNext: number;
  parseFlowCollection: () => Generator<string>;
  parseQuotedScalar: () => Generator<string>;
}

/** Without a schema all scalars are strings, and the caller resolves words and tags. */
const OPTIONS = {
  schema: "failsafe",
  resolveKnownTags: false,
  uniqueKeys: false,
  prettyErrors: false,
  logLevel: "silent",
} as const;

interface Reason {
  says: RegExp;
  reason: string;
  /** Difference between the line that go-yaml reports and that of the package. */
  lineOffset?: number;
}

/** Maps the package's messages, which may contain values, to those of go-yaml. */
const REASONS: readonly Reason[] = [
  {
    says: /^Tabs are|^Plain value .* (reserved|directive)/,
    reason: "found character that cannot start any token",
  },
  { says: /^(Nested mappings|A block sequence)/, reason: "mapping values are not allowed in this context" },
  {
    says: /^Implicit keys need/,
    reason: "mapping values are not allowed in this context",
    lineOffset: 1,
  },
  { says: /^Implicit map keys need/, reason: "could not find expected ':'", lineOffset: 1 },
  { says: /end with a \]/, reason: "did not find expected ',' or ']'", lineOffset: -1 },
  { says: /end with a }/, reason: "did not find expected ',' or '}'", lineOffset: -1 },
  { says: /^Missing closing/, reason: "found unexpected end of stream" },
  { says: /^Invalid escape sequence \\[xuU]/, reason: "did not find expected hexdecimal number" },
  { says: /^Invalid escape/, reason: "found unknown escape character" },
  { says: /on same line with key/, reason: "block sequence entries are not allowed in this context" },
  {
    says: /^(Unexpected (flow-|,)|Plain value)/,
    reason: "did not find expected node content",
    lineOffset: -1,
  },
  { says: /^(Unexpected|All mapping items)/, reason: "did not find expected key", lineOffset: -1 },
];

/** Parses lazily, so a caller that stops early does not see later errors. */
export function* documentsOf(source: string): Generator<{ document: Document; fault?: YamlFault }> {
  const lineCounter = new (yaml().LineCounter)();
  for (const document of new (yaml().Composer)(OPTIONS).compose(tokensOf(source, lineCounter))) {
    const [error] = document.errors;
    yield error ? { document, fault: faultOf(error, lineCounter) } : { document };
  }
}

function* tokensOf(source: string, lineCounter: LineCounter) {
  const parser = new (yaml().Parser)(lineCounter.addNewLine);
  lineCounter.addNewLine(0);
  for (const lexeme of lenientLexer().lex(source)) yield* parser.next(lexeme);
  yield* parser.end();
}

function lenientLexer(): Lexer {
  const lexer = new (yaml().Lexer)();
  const rules = lexer as unknown as Indentation;
  for (const name of ["parseFlowCollection", "parseQuotedScalar"] as const) {
    const parse = rules[name];
    rules[name] = function* () {
      const { indentNext } = rules;
      rules.indentNext = 0;
      const next = yield* parse.call(rules);
      rules.indentNext = indentNext;
      return next;
    };
  }
  return lexer;
}

function faultOf({ message, code, pos }: YAMLError, lineCounter: LineCounter): YamlFault {
  const { reason, lineOffset = 0 } = REASONS.find(({ says }) => says.test(message)) ?? {};
  const { line } = lineCounter.linePos(pos[0]);
  const isUnnamed = line === 1 && lineOffset === 0;
  return {
    line: isUnnamed ? 0 : line + lineOffset,
    reason: reason ?? code.toLowerCase().replaceAll("_", " "),
  };
}

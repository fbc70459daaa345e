// YAML to values as go-yaml v2 gives them: keys of any type, YAML 1.1's words for true and false.
import type { Document, Node, Pair, Scalar } from "yaml";
import { FunctionError, SafeError } from "../function-error.ts";
import { yaml } from "../lazy-packages.ts";
import { fromBytes, ofBuffer, toBytes } from "../text/byte-text.ts";
import { typeName } from "../values/kinds.ts";
import { ANY, anyList, Dict, type Key, type Value } from "../values/value.ts";
import { documentsOf } from "./yaml-documents.ts";
import { resolveScalar } from "./yaml-scalar.ts";

/** Maximum number of values: aliases can expand a small text to a huge one. */
const MAX_VALUES = 1_000_000;
const TYPES: ReadonlySet<string> = new Set(["bool", "int", "float", "null", "timestamp"]);
const TAG = "tag:yaml.org,2002:";

/** The first document. @param text a byte text. @throws FunctionError with the line */
export function readYaml(text: string): Value {
  const [first = null] = readYamlDocuments(text);
  return first;
}

/** @param text a byte text. @throws FunctionError with the line */
export function* readYamlDocuments(text: string): Generator<Value> {
  const source = fromBytes(text);
  const openEnd = source.endsWith("\n") ? undefined : source.length;
  for (const { document, fault } of documentsOf(source)) {
    if (fault)
      throw new FunctionError(
        `yaml: ${fault.line > 0 ? `line ${fault.line}: ` : ""}${fault.reason}`,
        "invalid YAML",
      );
    yield new YamlReader(document, openEnd).value(document.contents);
  }
}

class YamlReader {
  readonly #document: Document;
  /** The source's length, if it lacks a final line break. */
  readonly #openEnd: number | undefined;
  /** Aliases that are being resolved. */
  readonly #open = new Set<Node>();
  #values = 0;

  constructor(document: Document, openEnd: number | undefined) {
    this.#document = document;
    this.#openEnd = openEnd;
  }

  value(node: unknown): Value {
    if (++this.#values > MAX_VALUES) throw new SafeError("yaml: document contains excessive aliasing");
    if (yaml().isAlias(node)) return this.#aliased(this.#resolved(node.resolve(this.#document)));
    if (yaml().isMap(node)) return this.#map(node.items as Pair[]);
    if (yaml().isSeq(node)) return anyList(node.items.map((item) => this.value(item)));
    return yaml().isScalar(node) ? scalarValue(this.#withoutAddedBreak(node)) : null;
  }

  #aliased(node: Node): Value {
    if (this.#open.has(node)) throw new SafeError("yaml: an anchor's value contains itself");
    this.#open.add(node);
    const value = this.value(node);
    this.#open.delete(node);
    return value;
  }

  /** The package adds a line break to the last block scalar even if the text has none. */
  #withoutAddedBreak(node: Scalar): Scalar {
    const isLast = node.type?.startsWith("BLOCK_") && node.range?.[1] === this.#openEnd;
    if (isLast && typeof node.value === "string") node.value = node.value.replace(/\n$/, "");
    return node;
  }

  #resolved(node: Node | undefined): Node {
    if (node) return node;
    throw new SafeError("yaml: unknown anchor");
  }

  #map(pairs: readonly Pair[]): Dict {
    const dict = new Dict({ key: ANY, value: ANY });
    for (const { key, value } of pairs) {
      if (yaml().isScalar(key) && key.type === "PLAIN" && key.value === "<<") this.#merge(dict, value);
      else dict.entries.set(keyOf(this.value(key)), this.value(value));
    }
    return dict;
  }

  /** The merge key (https://yaml.org/type/merge.html); the first of several maps takes precedence. */
  #merge(dict: Dict, node: unknown): void {
    const source = yaml().isAlias(node) ? this.#resolved(node.resolve(this.#document)) : node;
    if (yaml().isSeq(source)) {
      for (const item of source.items.toReversed()) this.#merge(dict, item);
      return;
    }
    const merged = this.value(source);
    if (!(merged instanceof Dict))
      throw new SafeError("yaml: map merge requires map or sequence of maps as the value");
    for (const [key, value] of merged.entries) dict.entries.set(key, value);
  }
}

function keyOf(value: Value): Key {
  if (value === undefined) return null;
  if (typeof value !== "object" || value === null) return value;
  throw new SafeError(`yaml: invalid map key of type ${typeName(value)}`);
}

function scalarValue(node: Scalar): Value {
  const text = toBytes(String(node.value ?? ""));
  const tag = node.tag?.startsWith(TAG) ? node.tag.slice(TAG.length) : undefined;
  if (tag === "binary") return ofBuffer(Buffer.from(text, "base64"));
  // `! 5` is the text "5".
  const isText = tag === undefined ? node.type !== "PLAIN" || node.tag === "!" : !TYPES.has(tag);
  if (isText) return text;
  const { type, value } = resolveScalar(text);
  if (tag === "float" && typeof value === "bigint") return Number(value);
  if (tag !== undefined && tag !== type)
    throw new FunctionError(`yaml: cannot decode !!${type} as a !!${tag}`);
  // go-yaml leaves timestamps as strings.
  return value;
}

// Parses `pagination_limit` and `list_scan_response_keys_filter_path`. A filter runs for every listed name,
// so it supports only the part of Go's template language that builds a path.
import type { HclReader } from "#lib/base/hcl/hcl-block.ts";
import type { ListFilter, ListRule } from "../../model/acl.ts";
import { POLICY_LIMITS } from "./policy-limits.ts";
import { quoted, rejecting, rejectPolicy } from "./reject-policy.ts";

const FILTER = "list_scan_response_keys_filter_path";
const MAX_LENGTH = 1024;
const MAX_STEPS = 16;
const ACTION = /\s*\{\{-\s(.*?)(?:\s-\}\}\s*|\}\})|\{\{(.*?)(?:\s-\}\}\s*|\}\})/s;
const WORD = /"(?:[^"\\]|\\.)*"|`[^`]*`|\||[^\s|]+/g;
const SUPPORTED = "supported are .path, .key, strings, replace, lowercase and uppercase";

type Value = ListFilter["pathOf"];
type Reject = (reason: string) => never;

const FUNCTIONS: ReadonlyMap<string, (...texts: string[]) => string | undefined> = new Map([
  ["replace", replace],
  ["lowercase", (text: string) => text.toLowerCase()],
  ["uppercase", (text: string) => text.toUpperCase()],
]);

/** `undefined`: the rule has neither key. @throws VaultError invalid_request */
export function parseListRule(reader: HclReader, subject: string): ListRule | undefined {
  const limit = rejecting(`${subject}: pagination_limit`, () => reader.integer("pagination_limit")) ?? 0;
  if (limit < 0)
    throw rejectPolicy(
      `${subject}: pagination_limit is negative`,
      reader.positionOf("pagination_limit").line,
    );
  const text = rejecting(`${subject}: ${FILTER}`, () => reader.text(FILTER)) ?? "";
  if (text === "") return limit > 0 ? { limit, filters: [] } : undefined;
  const reject: Reject = (reason) => {
    throw rejectPolicy(`${subject}: ${FILTER}: ${reason}`, reader.positionOf(FILTER).line);
  };
  const pathOf = parseFilter(text, reject);
  if (pathOf("a/", "first") === pathOf("a/", "other")) reject("the path must depend on {{ .key }}");
  return { limit, filters: [{ text, pathOf }] };
}

function parseFilter(text: string, reject: Reject): Value {
  if (text.length > MAX_LENGTH) reject(`it is longer than ${MAX_LENGTH} characters`);
  if (text.split(/\{\{|\|/).length > MAX_STEPS + 1) reject(`it has more than ${MAX_STEPS} actions and pipes`);
  const parts: Value[] = [];
  for (let rest = text; rest !== "";) {
    const action = ACTION.exec(rest);
    const literal = rest.slice(0, action?.index);
    if (literal.includes("{{")) reject("an action is not closed");
    parts.push(() => literal);
    if (action) parts.push(parsePipeline(action[1] ?? action[2] ?? "", reject));
    rest = rest.slice(literal.length + (action?.[0].length ?? 0));
  }
  return (path, key) => valuesOf(parts, path, key)?.join("");
}

function parsePipeline(source: string, reject: Reject): Value {
  const commands: string[][] = [[]];
  for (const [word] of source.matchAll(WORD)) {
    if (word === "|") commands.push([]);
    else commands.at(-1)?.push(word);
  }
  const [first = [], ...piped] = commands;
  return piped.reduce(
    (input, words) => parseCommand(words, [input], reject),
    parseCommand(first, [], reject),
  );
}

/** @param input the previous command's result, which is the last argument */
function parseCommand([name = "", ...words]: string[], input: Value[], reject: Reject): Value {
  const call = FUNCTIONS.get(name);
  if (!call && words.length + input.length === 0) return parseOperand(name, reject);
  if (!call) return reject(`cannot call ${quoted(name)}: ${SUPPORTED}`);
  const operands = [...words.map((word) => parseOperand(word, reject)), ...input];
  if (operands.length !== call.length) reject(`${name} takes ${call.length} arguments`);
  return (path, key) => {
    const texts = valuesOf(operands, path, key);
    return texts && call(...texts);
  };
}

function parseOperand(word: string, reject: Reject): Value {
  if (word === ".path") return (path) => path;
  if (word === ".key") return (_path, key) => key;
  if (!/^(?:"[^"\\]*"|`[^`]*`)$/.test(word)) reject(`cannot evaluate ${quoted(word)}: ${SUPPORTED}`);
  const text = word.slice(1, -1);
  return () => text;
}

function valuesOf(values: readonly Value[], path: string, key: string): string[] | undefined {
  const texts = values.map((value) => value(path, key));
  return texts.every((text) => text !== undefined) ? texts : undefined;
}

/** `undefined`: the result would be longer than any path. */
function replace(from: string, to: string, text: string): string | undefined {
  const pieces = from === "" ? ["", ...text, ""] : text.split(from);
  const length = text.length + (pieces.length - 1) * (to.length - from.length);
  return length > POLICY_LIMITS.maxPathLength ? undefined : pieces.join(to);
}

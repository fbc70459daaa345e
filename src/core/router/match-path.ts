// Finds the declared path of a request and captures its segments. Patterns are compiled once for each engine.
// Literal segments take precedence over captured ones, longer patterns over shorter ones.

import { assert } from "#lib/base/assert.ts";
import { PLAIN_NAME } from "#lib/base/plain-name.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { PRINTABLE_NAME } from "../model/printable-name.ts";

interface Segment {
  literal: string | undefined;
  capture: string | undefined;
  name: RegExp;
}

interface CompiledPath<E> {
  path: AnyPath<E>;
  /** The segments before `:rest*`. */
  segments: readonly Segment[];
  /** Captures the remaining segments, up to `suffix`. */
  rest: Segment | undefined;
  suffix: readonly string[];
  /** The captures of integer fields. */
  numbers: readonly string[];
}

interface PathMatch<E> {
  path: AnyPath<E>;
  captured: ReadonlyMap<string, string>;
  /** The path with normalized names, if the request used another spelling. */
  normalizedPath?: string;
}

const NAME_WITH_COLONS = /^\w[\w.@:-]*$/;
const ANY = /^/;

export class PathMatcher<E> {
  readonly #byFirst = new Map<string, CompiledPath<E>[]>();
  readonly #open: CompiledPath<E>[] = [];

  constructor(paths: readonly AnyPath<E>[]) {
    const compiled = paths.map((path) => compile(path)).sort(moreSpecificFirst);
    for (const entry of compiled) {
      const first = entry.segments[0]?.literal;
      if (first === undefined) this.#open.push(entry);
      else this.#byFirst.set(first, [...(this.#byFirst.get(first) ?? []), entry]);
    }
  }

  /** @param relative the path below the mount. The trailing slash of a list is only matched by `:rest*` */
  match(relative: string): PathMatch<E> | undefined {
    const segments = relative.split("/");
    return matchAmong(this.#byFirst.get(segments[0] ?? ""), segments) ?? matchAmong(this.#open, segments);
  }
}

function matchAmong<E>(
  entries: readonly CompiledPath<E>[] = [],
  segments: readonly string[],
): PathMatch<E> | undefined {
  for (const entry of entries) {
    const captured = capture(entry, segments);
    if (captured) return normalized(entry, captured, segments);
  }
  return undefined;
}

/** Normalizes captures: Unicode normalization, lower case for names that ignore case, no leading zeros. */
function normalized<E>(
  { path, segments: declared, rest, suffix, numbers }: CompiledPath<E>,
  captured: Map<string, string>,
  segments: readonly string[],
): PathMatch<E> {
  const { caseless = [], printable = [] } = path;
  if (caseless.length === 0 && printable.length === 0 && numbers.length === 0) return { path, captured };
  for (const [name, given] of captured) {
    const composed = printable.includes(name) ? given.normalize() : given;
    captured.set(name, caseless.includes(name) ? composed.toLowerCase() : composed);
  }
  for (const name of numbers) {
    const number = path.fields[name]?.parse(captured.get(name) ?? "");
    if (number !== undefined) captured.set(name, String(number));
  }
  const words = segments.slice(0, declared.length);
  const normalizedPath = [
    ...words.map((word, at) => captured.get(declared[at]?.capture ?? "") ?? word),
    ...(rest ? [captured.get(rest.capture ?? "") ?? "", ...suffix] : segments.slice(declared.length)),
  ].join("/");
  return normalizedPath === segments.join("/") ? { path, captured } : { path, captured, normalizedPath };
}

function compile<E>(path: AnyPath<E>): CompiledPath<E> {
  const words = path.pattern.split("/");
  const restAt = words.findIndex((word) => word.endsWith("*"));
  const suffix = restAt < 0 ? [] : words.slice(restAt + 1);
  assert(
    !suffix.some((word) => word.startsWith(":")),
    `path ${path.pattern}: only literal segments may follow the last capture`,
  );
  const rest = restAt < 0 ? undefined : restOf(words[restAt] ?? "", path);
  const segments = words.slice(0, restAt < 0 ? undefined : restAt).map((word) => segmentOf(word, path));
  const captures = segments.flatMap(({ capture }) => capture ?? []);
  for (const name of rest?.capture === undefined ? captures : [...captures, rest.capture]) {
    assert(Object.hasOwn(path.fields, name), `path ${path.pattern}: the field ${name} is not declared`);
  }
  for (const name of path.caseless ?? []) {
    const isName = captures.includes(name) || path.printable?.includes(name);
    assert(isName, `path ${path.pattern}: the caseless field ${name} must be one segment, or printable`);
  }
  const numbers = captures.filter((name) => path.fields[name]?.type === "integer");
  return { path, segments, rest, suffix, numbers };
}

function segmentOf<E>(word: string, { colons = [], printable = [] }: AnyPath<E>): Segment {
  if (!word.startsWith(":")) return { literal: word, capture: undefined, name: PLAIN_NAME };
  const capture = word.slice(1);
  const name = colons.includes(capture) ? NAME_WITH_COLONS : PLAIN_NAME;
  return { literal: undefined, capture, name: printable.includes(capture) ? PRINTABLE_NAME : name };
}

/** @param word such as `:name*` */
function restOf<E>(word: string, { printable = [] }: AnyPath<E>): Segment {
  const capture = word.slice(1, -1);
  return { literal: undefined, capture, name: printable.includes(capture) ? PRINTABLE_NAME : ANY };
}

function moreSpecificFirst<E>(a: CompiledPath<E>, b: CompiledPath<E>): number {
  const [first, second] = [shapeOf(a), shapeOf(b)];
  return first < second ? -1 : first > second ? 1 : 0;
}

function shapeOf<E>({ segments, rest, suffix }: CompiledPath<E>): string {
  const fixed = segments.map((segment) => (segment.literal === undefined ? "1" : "0")).join("");
  return rest === undefined ? fixed : fixed + (suffix.length > 0 ? "2" : "3");
}

function capture<E>(entry: CompiledPath<E>, words: readonly string[]): Map<string, string> | undefined {
  const { segments, rest } = entry;
  const isList = words.at(-1) === "";
  const given = isList && rest === undefined ? words.length - 1 : words.length;
  if (rest === undefined ? given !== segments.length : given < segments.length) return undefined;
  const captured = new Map<string, string>();
  for (let at = 0; at < segments.length; at++) {
    const segment = segments[at];
    const word = words[at] ?? "";
    if (segment?.literal !== undefined && segment.literal !== word) return undefined;
    if (segment?.capture === undefined) continue;
    if (!segment.name.test(word)) return undefined;
    captured.set(segment.capture, word);
  }
  if (rest === undefined) return captured;
  const remaining = withoutSuffix(words.slice(segments.length), entry.suffix)?.join("/");
  if (remaining === undefined || !rest.name.test(remaining)) return undefined;
  return captured.set(rest.capture ?? "", remaining);
}

/** Undefined if the path has another suffix, or nothing before it. */
function withoutSuffix(words: readonly string[], suffix: readonly string[]): readonly string[] | undefined {
  if (suffix.length === 0) return words;
  const length = words.length - suffix.length;
  return length > 0 && suffix.every((word, at) => word === words[length + at])
    ? words.slice(0, length)
    : undefined;
}

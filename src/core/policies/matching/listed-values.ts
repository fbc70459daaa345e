// The values that a policy lists for one parameter, indexed so that a lookup does not scan them all.

import { utf8 } from "#lib/base/bytes.ts";
import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import type { MatchBudget } from "#lib/base/match-budget.ts";
import { containsText } from "#lib/base/text-search.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { ParameterValue } from "../document/rule.ts";

/** The fixed cost of one lookup or search. */
const STEPS_TO_FIND = 16;
/** Per character: a search slows down on text that often starts to match. */
const STEPS_TO_SEARCH = 2;

/**
 * Parameter patterns, in which a leading or trailing `*` matches any string. A lone `*` is literal, as in
 * Vault. Only patterns with `*` at both ends are tried one by one.
 */
export class TextPatterns {
  readonly #isCaseless: boolean;
  readonly #exact = new Set<string>();
  /** By length. */
  readonly #prefixes = new Map<number, Set<string>>();
  readonly #suffixes = new Map<number, Set<string>>();
  readonly #infixes = new Set<string>();

  constructor(patterns: readonly string[], isCaseless: boolean) {
    this.#isCaseless = isCaseless;
    for (const pattern of patterns) this.#add(isCaseless ? pattern.toLowerCase() : pattern);
  }

  matches(given: string, budget: MatchBudget): boolean {
    const text = this.#isCaseless ? given.toLowerCase() : given;
    if (this.#exact.has(text)) return true;
    for (const [length, prefixes] of this.#prefixes) {
      budget.spend(STEPS_TO_FIND + Math.min(length, text.length));
      if (length <= text.length && prefixes.has(text.slice(0, length))) return true;
    }
    for (const [length, suffixes] of this.#suffixes) {
      budget.spend(STEPS_TO_FIND + Math.min(length, text.length));
      if (length <= text.length && suffixes.has(text.slice(-length))) return true;
    }
    for (const infix of this.#infixes) {
      budget.spend(STEPS_TO_FIND + text.length * STEPS_TO_SEARCH);
      if (containsText(text, infix)) return true;
    }
    return false;
  }

  #add(pattern: string): void {
    const isOpenBefore = pattern.length > 1 && pattern.startsWith("*");
    const isOpenAfter = pattern.length > 1 && pattern.endsWith("*");
    if (isOpenBefore && isOpenAfter) this.#infixes.add(pattern.slice(1, -1));
    else if (isOpenBefore) addByLength(this.#suffixes, pattern.slice(1));
    else if (isOpenAfter) addByLength(this.#prefixes, pattern.slice(0, -1));
    else this.#exact.add(pattern);
  }
}

function addByLength(byLength: Map<number, Set<string>>, text: string): void {
  byLength.set(text.length, (byLength.get(text.length) ?? new Set<string>()).add(text));
}

type Values = readonly ParameterValue[];
type AnyField = Field<unknown> | undefined;

/** Charged whether or not the index is cached, so that a request gets the same result on every thread. */
const STEPS_TO_INDEX = 512;
const STEPS_TO_COMPARE = 8;
const NO_FIELD = {};
const indexes = new WeakMap<Values, WeakMap<object, ListedValues>>();

export function listedValues(values: Values, field: AnyField, budget: MatchBudget): ListedValues {
  budget.spend(values.length * STEPS_TO_INDEX);
  const byField = indexes.get(values) ?? new WeakMap<object, ListedValues>();
  const known = byField.get(field ?? NO_FIELD);
  if (known) return known;
  const made = new ListedValues(values, field);
  indexes.set(values, byField.set(field ?? NO_FIELD, made));
  return made;
}

class ListedValues {
  /** Strings, numbers and booleans, as text. */
  readonly texts: readonly string[];
  readonly asWritten: ValueSet;
  /** As the field parses them: 3600 equals "1h". */
  readonly asParsed: ValueSet;
  readonly #values: Values;
  readonly #isCaseless: boolean;
  #denying: TextPatterns | undefined;
  #allowing: TextPatterns | undefined;
  #exact: TextPatterns | undefined;

  constructor(values: Values, field: AnyField) {
    this.#values = values;
    this.#isCaseless = field?.isCaseless === true;
    this.texts = values.map(plainText).filter((text) => text !== undefined);
    this.asWritten = new ValueSet(values);
    const parsed = isParsed(field) ? values.map((value) => field.parse(asParameter(value))) : [];
    this.asParsed = new ValueSet(
      (parsed as (ParameterValue | undefined)[]).filter((value) => value !== undefined),
    );
  }

  /** Numbers and booleans also deny their text. */
  denies(text: string, budget: MatchBudget): boolean {
    this.#denying ??= new TextPatterns(this.texts, this.#isCaseless);
    return this.#denying.matches(text, budget);
  }

  allows(item: JsonValue, budget: MatchBudget): boolean {
    if (typeof item !== "string") return this.asWritten.has(item, budget);
    this.#allowing ??= this.#patterns(this.#isCaseless);
    return this.#allowing.matches(item, budget);
  }

  /** Compares the whole value as it was sent, with its case. */
  allowsExactly(value: JsonValue, budget: MatchBudget): boolean {
    if (typeof value !== "string") return this.asWritten.has(value, budget);
    this.#exact ??= this.#patterns(false);
    return this.#exact.matches(value, budget);
  }

  #patterns(isCaseless: boolean): TextPatterns {
    const strings = this.#values.filter((value) => typeof value === "string");
    return new TextPatterns(strings, isCaseless);
  }
}

class ValueSet {
  readonly #scalars: ReadonlySet<unknown>;
  readonly #nested: Values;

  constructor(values: Values) {
    this.#scalars = new Set(values.filter((value) => typeof value !== "object"));
    this.#nested = values.filter((value) => typeof value === "object");
  }

  has(value: JsonValue | undefined, budget: MatchBudget): boolean {
    if (typeof value !== "object") return this.#scalars.has(value);
    return this.#nested.some((one) => isSame(one, value, budget));
  }
}

/** Secrets and raw JSON are compared as sent. */
export function isParsed(field: AnyField): field is Field<unknown> {
  return field !== undefined && !field.sensitive && field.type !== "any";
}

function asParameter(value: ParameterValue): Parameter {
  return typeof value === "string" ? value : new RawJson(utf8(JSON.stringify(value)));
}

export function plainText(value: JsonValue | undefined): string | undefined {
  if (typeof value === "string") return value;
  return typeof value === "number" || typeof value === "boolean" ? String(value) : undefined;
}

/** Deep equality. null equals nothing. */
export function isSame(a: ParameterValue, b: JsonValue | undefined, budget?: MatchBudget): boolean {
  budget?.spend(STEPS_TO_COMPARE);
  if (typeof a !== "object") return a === b;
  if (b === null || typeof b !== "object") return false;
  if (b instanceof RawJson) {
    budget?.spend(b.bytes.length * STEPS_TO_COMPARE);
    return isSame(a, b.parse(), budget);
  }
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, at) => isSame(item, b[at], budget));
  }
  return !Array.isArray(b) && isSameObject(a as Record<string, ParameterValue>, b as JsonObject, budget);
}

function isSameObject(
  a: Readonly<Record<string, ParameterValue>>,
  b: JsonObject,
  budget: MatchBudget | undefined,
): boolean {
  const names = Object.keys(a);
  const count = Object.keys(b).length;
  budget?.spend((names.length + count + 2) * 4 * STEPS_TO_COMPARE);
  return (
    names.length === count &&
    names.every((name) => Object.hasOwn(b, name) && isSame(a[name] as ParameterValue, b[name], budget))
  );
}

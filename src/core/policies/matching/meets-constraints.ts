// Whether a request that has the capability also meets the constraints of the rule.
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { itemsIn } from "#sdk/logical/fields/collections.ts";
import { declaredName, type Field, type Fields } from "#sdk/logical/fields/field.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import { SNAPSHOT_PARAMETERS } from "#sdk/logical/snapshot-requests.ts";
import type { AclQuestion } from "../../model/acl.ts";
import { requestedLimit } from "../../model/list-rule.ts";
import type { Constraints, ParameterValue, ParameterValues } from "../document/rule.ts";
import { mergeValues } from "./grant.ts";
import { isParsed, listedValues, plainText } from "./listed-values.ts";

const ANY_NAME = "*";
const NO_FIELDS: Fields = {};
const SUBJECT = "the policy's allowed_parameters and denied_parameters";
/** The cost of splitting off, trimming and looking up one item of a list. */
const STEPS_PER_ITEM = 64;
/** A field with interpretations decodes and compares each pattern in many ways. */
const STEPS_PER_INTERPRETED_CHARACTER = 64;

/** @throws VaultError invalid_request if the comparison exceeds its limit */
export function meetsConstraints(constraints: Constraints, question: AclQuestion): boolean {
  if (!meetsWrappingTtl(constraints, question.wrapTtlSeconds)) return false;
  const { operation, parameters } = question;
  if (isListOperation(operation) && !meetsPageLimit(constraints, parameters)) return false;
  return ignoresParameters(question) || meetsParameters(constraints, question);
}

function ignoresParameters({ operation, parameters }: AclQuestion): boolean {
  return operation === "delete" || (isListOperation(operation) && !parameters.has(SNAPSHOT_PARAMETERS.read));
}

/** The request's parameters whose values, and not only their names, can affect `meetsConstraints`. */
export function comparedParameters(constraints: Constraints, question: AclQuestion): string[] {
  const { operation, parameters, fields = NO_FIELDS } = question;
  const paging = isListOperation(operation) && constraints.list?.limit ? ["limit"] : [];
  const listed = ignoresParameters(question) ? [] : [...constraints.allowed, ...constraints.denied];
  const names = listed.flatMap(([name, values]) => (values.length > 0 ? currentName(fields, name) : []));
  // An interpretation can read the other parameters.
  if (names.some((name) => fieldOf(fields, name)?.interpretations)) return [...parameters.keys()];
  const compared = new Set([...paging, ...names]);
  return [...parameters.keys()].filter((name) => compared.has(currentName(fields, name.toLowerCase())));
}

/** As in OpenBao, `required_parameters` applies to a list only for this `limit`. */
function meetsPageLimit({ list, required }: Constraints, parameters: AclQuestion["parameters"]): boolean {
  if (!list?.limit) return true;
  return parameters.has("limit") ? requestedLimit(parameters) <= list.limit : !required.has("limit");
}

/** A limit makes wrapping mandatory. Merged policies with a minimum above the maximum allow nothing. */
function meetsWrappingTtl(constraints: Constraints, ttlSeconds: number | undefined): boolean {
  const { minWrappingTtlSeconds: min, maxWrappingTtlSeconds: max } = constraints;
  if (min === 0 && max === 0) return true;
  if (ttlSeconds === undefined || ttlSeconds < min) return false;
  return max === 0 || ttlSeconds <= max;
}

function meetsParameters(constraints: Constraints, question: AclQuestion): boolean {
  const { parameters, fields = NO_FIELDS, startsRecovery } = question;
  const isPatch = question.operation === "patch";
  if (!startsRecovery && !hasRequired(constraints, parameters)) return false;
  if (parameters.size === 0) return true;
  if (constraints.denied.has(ANY_NAME)) return false;
  const denied = byCurrentNames(constraints.denied, fields);
  const allowed = byCurrentNames(constraints.allowed, fields);
  const isAnyNameAllowed = allowed.size === 0 || allowed.has(ANY_NAME);
  const budget = new MatchBudget(SUBJECT);
  const textOf = (name: string): string | undefined => {
    const parameter = parameters.get(name);
    if (parameter === undefined) return undefined;
    const { read } = valuesOf({ parameter, field: fieldOf(fields, name), budget });
    return typeof read === "string" ? read : undefined;
  };
  for (const [name, parameter] of parameters) {
    const given = { parameter, field: fieldOf(fields, name.toLowerCase()), budget, isPatch };
    const key = currentName(fields, name.toLowerCase());
    const rejected = denied.get(key);
    const listed =
      rejected?.length === 0
        ? listedByOwnName(constraints, fields, name.toLowerCase())
        : { denied: rejected && [rejected], allowed: undefined };
    if (!listed || listed.denied?.some((values) => isDenied(given, values, textOf))) return false;
    const accepted = listed.allowed ?? allowed.get(key);
    const isImplied = startsRecovery && name === SNAPSHOT_PARAMETERS.recover;
    if (accepted === undefined && !isAnyNameAllowed && !isImplied) return false;
    if (accepted?.length && !meetsAllowed(constraints, key, given, accepted)) return false;
  }
  return true;
}

/**
 * For a parameter that is denied outright under one of its names. Policies for Vault constrain one name and
 * deny the other, so a rule that also lists `name` denies only the other. Denied values apply to all names.
 * @returns undefined if `name` is denied outright
 */
function listedByOwnName(
  constraints: Constraints,
  fields: Fields,
  name: string,
): { denied: Values[]; allowed: Values | undefined } | undefined {
  const key = currentName(fields, name);
  const denied: Values[] = [];
  for (const rule of constraints.denying ?? [constraints]) {
    const isListed = rule.allowed.has(name) || rule.denied.has(name);
    for (const [other, values] of rule.denied) {
      if (currentName(fields, other) !== key) continue;
      if (values.length > 0) denied.push(values);
      else if (other === name || !isListed) return undefined;
    }
  }
  return { denied, allowed: constraints.allowed.get(name) };
}

function meetsAllowed(constraints: Constraints, key: string, given: GivenParameter, values: Values): boolean {
  if (!isAllowed(given, values, constraints.required.has(key))) return false;
  const { parameter, field, budget } = given;
  return (
    !constraints.matchesExactly ||
    listedValues(values, field, budget).allowsExactly(jsonOf(parameter), budget)
  );
}

/** Handlers read parameters by exact name, so another spelling does not satisfy `required_parameters`. */
function hasRequired({ required }: Constraints, parameters: AclQuestion["parameters"]): boolean {
  for (const name of required) if (!parameters.has(name)) return false;
  return true;
}

function fieldOf(fields: Fields, name: string): Field<unknown> | undefined {
  return fields[declaredName(fields, name) ?? ""];
}

function currentName(fields: Fields, name: string): string {
  const declared = declaredName(fields, name) ?? name;
  return fieldOf(fields, declared)?.currentName ?? declared;
}

const renamed = new WeakMap<ParameterValues, WeakMap<Fields, ParameterValues>>();

/** Maps deprecated parameter names to the current ones, so that policy and request may use either. */
function byCurrentNames(values: ParameterValues, fields: Fields): ParameterValues {
  if (values.size === 0) return values;
  const byFields = renamed.get(values) ?? new WeakMap<Fields, ParameterValues>();
  const known = byFields.get(fields);
  if (known) return known;
  const hasOldName = values.keys().some((name) => currentName(fields, name) !== name);
  const current = hasOldName
    ? mergeValues([...values].map(([name, listed]) => [currentName(fields, name), listed]))
    : values;
  renamed.set(values, byFields.set(fields, current));
  return current;
}

type Values = readonly ParameterValue[];

interface GivenParameter {
  readonly parameter: Parameter;
  /** Undefined: the path stores the value unchanged. */
  readonly field: Field<unknown> | undefined;
  /** Shared by all parameters of the request. */
  readonly budget: MatchBudget;
  readonly isPatch?: boolean;
}

/**
 * Whether the parameter contains one of the values. Both are interpreted as the path does: `"dev,admin"` is
 * two policies, `"ADMIN"` the policy `admin`, and 3600 is "1h".
 */
export function isDenied(
  given: GivenParameter,
  values: Values,
  textOf: (name: string) => string | undefined = () => undefined,
): boolean {
  const { field, budget } = given;
  const listed = listedValues(values, field, budget);
  const { whole, read: parsed } = valuesOf(given);
  const read = whole === null ? meaningOfNull(given) : parsed;
  if (typeof read === "string" && field?.interpretations) {
    spendOnInterpretations(budget, listed.texts, read);
    if (field.interpretations.isAnyDenied(listed.texts, read, textOf)) return true;
  }
  if (listed.asWritten.has(whole, budget) || listed.asParsed.has(read, budget)) return true;
  const hasDeniedItem = (value: JsonValue | undefined): boolean =>
    counted(textsIn(value), budget).some((text) => listed.denies(text, budget)) ||
    counted(nestedIn(value), budget).some((item) => listed.asWritten.has(item, budget));
  return hasDeniedItem(whole) || (read !== whole && hasDeniedItem(read));
}

/** Whether the parameter contains only these values. An empty list counts as a missing parameter. */
export function isAllowed(given: GivenParameter, values: Values, isRequired: boolean): boolean {
  const { field, budget } = given;
  const listed = listedValues(values, field, budget);
  const { whole, read } = valuesOf(given);
  if (typeof read === "string" && field?.interpretations) {
    spendOnInterpretations(budget, listed.texts, read);
    if (!field.interpretations.areAllAllowed(listed.texts, read)) return false;
  }
  if (listed.asWritten.has(whole, budget) || listed.asParsed.has(read, budget)) return true;
  return formsOf(whole, read, field).some((items) =>
    items.length === 0 ? !isRequired : counted(items, budget).every((item) => listed.allows(item, budget)),
  );
}

function counted<T>(items: readonly T[], budget: MatchBudget): readonly T[] {
  budget.spend(items.length * STEPS_PER_ITEM);
  return items;
}

function spendOnInterpretations(budget: MatchBudget, patterns: readonly string[], text: string): void {
  for (const { length } of patterns) budget.spend((length + text.length) * STEPS_PER_INTERPRETED_CHARACTER);
}

function valuesOf({ parameter, field, budget }: GivenParameter): {
  whole: JsonValue;
  read: JsonValue | undefined;
} {
  budget.spend(parameter instanceof RawJson ? parameter.bytes.length : String(parameter).length);
  const whole = jsonOf(parameter);
  const read = whole !== null && isParsed(field) ? field.parse(parameter) : undefined;
  return { whole, read: read as JsonValue | undefined };
}

/**
 * Handlers read null as the field's zero value, such as false. A null duration is absent, except in a patch.
 */
function meaningOfNull({ parameter, field, isPatch }: GivenParameter): JsonValue | undefined {
  if (!isParsed(field) || (field.type === "duration" && !isPatch)) return undefined;
  return field.parse(parameter) as JsonValue | undefined;
}

/** The ways to split a value into items. Without a declared field, a string may be a comma-separated list. */
function formsOf(
  whole: JsonValue,
  read: JsonValue | undefined,
  field: Field<unknown> | undefined,
): readonly JsonValue[][] {
  const value = read ?? whole;
  if (Array.isArray(value)) return [[...value]];
  // A glob such as `*m` can match a duration or number only as it was sent.
  if (typeof value !== "string")
    return typeof value !== "object" && typeof whole === "string" ? [[whole]] : [];
  if (value === "") return [[]];
  if (field?.hasCommas) return [itemsIn(value)];
  return field ? [[value]] : [[value], itemsIn(value)];
}

/** All strings that the value may be interpreted as. Handlers may trim it, or split it into items. */
function textsIn(value: JsonValue | undefined): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => plainText(item) ?? []);
  const text = plainText(value);
  if (text === undefined) return [];
  const items = itemsIn(text);
  return items.length === 1 && items[0] === text ? items : [text, text.trim()].concat(items);
}

/** The lists and objects in a list. As in Vault, each is compared as a whole. */
function nestedIn(value: JsonValue | undefined): JsonValue[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "object") : [];
}

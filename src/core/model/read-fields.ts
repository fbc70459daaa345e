// Converts parameters to a path's typed fields. Values in the URL override parameters of the same name.
// Unknown ones get Vault's warnings, or are rejected if they may be restrictions. Errors contain no values.
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { limitPemFields } from "#sdk/framework/pem-fields.ts";
import { declaredName, type Field, type Fields } from "#sdk/logical/fields/field.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import { printableName } from "./printable-name.ts";
import { isEmpty, rejectBound, rejectUnsupported } from "./unknown-parameter.ts";

interface ReadFields {
  values: Record<string, unknown>;
  hasUnknown: boolean;
  warnings: string[];
}

/** Accepted by every path without declaration. node-vault repeats the mount's path in each request. */
const UNIVERSAL = new Set(["list", "scan", "help", "after", "limit", "mount_point"]);
/** Terraform's provider sends these as false or 0 if they are not set. */
const UNSET = new Set(["external_policies", "token_max_ttl"]);

export const NO_PARAMETERS: ReadonlyMap<string, Parameter> = new Map();

interface GivenFields {
  fields: Fields;
  parameters: ReadonlyMap<string, Parameter>;
  captured: ReadonlyMap<string, string>;
  /** Null deletes a value. */
  isPatch?: boolean;
  anyCase?: true | undefined;
  takesBounds?: boolean;
  keepsItems?: true | undefined;
  /** Fields that must be printable names, also when they are sent as parameters. */
  printable?: readonly string[] | undefined;
  /** Whether the path also accepts unknown parameters. */
  keepsOthers?: ((values: Record<string, unknown>) => boolean) | undefined;
}

export function readFields(given: GivenFields): ReadFields {
  const { fields, parameters, captured, isPatch, anyCase, takesBounds, keepsOthers } = given;
  limitCollections(fields, parameters);
  // Only declared names reach the fields.
  const values: Record<string, unknown> = {};
  const others = new Map<string, Parameter>();
  const replaced: string[] = [];
  for (const [written, parameter] of parameters) {
    const name = anyCase ? written.toLowerCase() : written;
    if (anyCase && Object.hasOwn(values, name)) throwInvalid("a parameter occurs twice in the request");
    if (captured.has(name)) replaced.push(name);
    else if (!isPatch && isUnset(fields[name], parameter)) continue;
    else if (isTaken(fields, name)) values[name] = parse(fields, name, parameter);
    else if (!hasNoEffect(name, parameter, fields[name])) others.set(name, parameter);
  }
  const shortened = others.size > 0 ? takeShortened(others, fields, values) : [];
  const unknown = keepsOthers?.(values) ? [] : [...others.keys()];
  limitNames(unknown);
  if (takesBounds) rejectBounds(unknown, fields);
  rejectChangedItems(values, given);
  rejectDroppedList(values, fields);
  normalizeNames(values, given.printable);
  for (const [name, text] of captured) values[name] = parse(fields, name, text);
  limitPemFields(fields, values);
  const warnings = [...warningsOf(unknown.sort(), replaced.sort()), ...shortened];
  return { values, hasUnknown: unknown.length + shortened.length > 0, warnings };
}

/** A field's current name wins over its deprecated one, which must not silently remove a restriction. */
function rejectDroppedList(values: Record<string, unknown>, fields: Fields): void {
  for (const name in values) {
    const currentName = fields[name]?.currentName;
    if (!currentName?.includes("bound_")) continue;
    const [old, current] = [values[name], values[currentName]];
    if (Array.isArray(old) && old.length > 0 && Array.isArray(current) && current.length === 0)
      throwInvalid(
        `${name} is set, but ${currentName} is empty and would replace it: send only ${currentName}`,
      );
  }
}

/** Lists that may restrict nothing when they are empty. */
const CONSTRAINT = /^(?:allowed|bound|required)_/;

/** Vault reads `["a,b"]` and `[""]` as names that match nothing, so changing them would allow more. */
function rejectChangedItems(values: Record<string, unknown>, { parameters, keepsItems }: GivenFields): void {
  if (!keepsItems) return;
  for (const [name, parameter] of parameters) {
    const items = values[name];
    if (!Array.isArray(items)) continue;
    const given = jsonOf(parameter);
    if (!Array.isArray(given)) continue;
    // An item such as "a," loses its comma without adding to the count.
    const lostComma = given.some(
      (item) => typeof item === "string" && /^,|,$/.test(item.trim()) && !items.some(hasComma),
    );
    const count = given.filter((item) => typeof item !== "string" || item.trim() !== "").length;
    if (items.length === 0 && given.length > 0 && CONSTRAINT.test(name))
      throwInvalid(`${name} has only empty items, which Coffer would drop: remove them`);
    if (lostComma || items.length > count)
      throwInvalid(
        `${name} has an item with a comma or line break, which Coffer would read as a separator: split it`,
      );
  }
}

const hasComma = (item: unknown): boolean => String(item).includes(",");

const MAX_COLLECTIONS_MIB = 4;

/** Before parsing: handlers process every item before the storage rejects the record's size. */
function limitCollections(fields: Fields, parameters: GivenFields["parameters"]): void {
  let bytes = 0;
  for (const [name, parameter] of parameters) {
    if (!fields[name]?.isCollection) continue;
    bytes += parameter instanceof RawJson ? parameter.bytes.length : String(parameter).length;
    if (bytes > MAX_COLLECTIONS_MIB * 2 ** 20)
      throwInvalid(
        `${name}: list and map parameters exceed the limit of ${MAX_COLLECTIONS_MIB} MiB per request`,
      );
  }
}

function normalizeNames(values: Record<string, unknown>, names: readonly string[] | undefined): void {
  if (!names) return;
  for (const name of names) {
    const value = values[name];
    if (typeof value === "string") values[name] = printableName(name, value);
  }
}

/**
 * Accepts parameters whose names only lack a declared field's prefix, and removes them from `others`.
 * @returns warnings @throws VaultError invalid_request for two values of one setting
 */
function takeShortened(
  others: Map<string, Parameter>,
  fields: Fields,
  values: Record<string, unknown>,
): string[] {
  const warnings: string[] = [];
  for (const [name, parameter] of others) {
    const whole = Object.hasOwn(fields, name) ? undefined : declaredName(fields, name);
    if (whole === undefined) continue;
    const value = parse(fields, whole, parameter);
    if (values[whole] !== undefined && JSON.stringify(values[whole]) !== JSON.stringify(value))
      throwInvalid(`${name} and ${whole} are the same setting but have different values: omit ${name}`);
    values[whole] = value;
    others.delete(name);
    warnings.push(`${name} was interpreted as ${whole}`);
  }
  return warnings;
}

const MAX_UNKNOWN = 100;
/** The response repeats these names in a warning. */
const MAX_UNKNOWN_CHARACTERS = 2 ** 20;

function limitNames(unknown: readonly string[]): void {
  if (unknown.reduce((sum, name) => sum + name.length, 0) > MAX_UNKNOWN_CHARACTERS)
    throwInvalid(`the names of unknown parameters exceed the limit of ${MAX_UNKNOWN_CHARACTERS} characters`);
}

/** Fields that are declared as ignored do not count as unknown. */
function rejectBounds(untaken: readonly string[], fields: Fields): void {
  const unknown = untaken.filter((name) => !Object.hasOwn(fields, name));
  if (unknown.length > MAX_UNKNOWN) throwInvalid(`more than ${MAX_UNKNOWN} unknown parameters`);
  for (const name of unknown) rejectBound(name, Object.keys(fields));
}

function isTaken(fields: Fields, name: string): boolean {
  return Object.hasOwn(fields, name) && !fields[name]?.isIgnored;
}

/** As in Vault, a duration of null counts as absent: some clients send every parameter that they know. */
function isUnset(field: Field<unknown> | undefined, parameter: Parameter): boolean {
  return field?.type === "duration" && parameter instanceof RawJson && parameter.isNull;
}

/** @throws VaultError invalid_request if the value needs a feature that Coffer lacks */
function hasNoEffect(name: string, parameter: Parameter, field: Field<unknown> | undefined): boolean {
  if (field?.unsupportedReason) rejectUnsupported(name, field, parameter);
  if (field?.unsupportedReason || UNIVERSAL.has(name)) return true;
  if (!(parameter instanceof RawJson) || parameter.bytes.length > 8) return false;
  const value = parameter.parse();
  return isEmpty(value) || ((value === false || value === 0) && UNSET.has(name));
}

function parse(fields: Fields, name: string, parameter: Parameter): unknown {
  const field = fields[name];
  const value = field?.parse(parameter);
  const isBlank = field?.narrows === true && !field.isAllowList && isBlankList(value, parameter);
  if (value !== undefined && !isBlank) return value;
  const isNegative = field?.type === "duration" && String(jsonOf(parameter)).startsWith("-");
  const expected = isBlank
    ? "non-blank strings: use an empty list to remove the constraint"
    : field?.expected;
  const reason = isNegative ? "cannot provide negative value" : `expected ${expected}`;
  throwInvalid(`Field validation failed: error converting input for field "${name}": ${reason}`);
}

/** Detects `[""]`, which usually comes from an unset script or Terraform variable. */
function isBlankList(value: unknown, parameter: Parameter): boolean {
  if (!Array.isArray(value) || value.length > 0) return false;
  const given = jsonOf(parameter);
  return Array.isArray(given) && given.length > 0;
}

const IGNORED = "Endpoint ignored these unrecognized parameters: ";

/** The names of the parameters that a response's warnings report as ignored. */
export function ignoredParameters(warnings: readonly string[]): string[] {
  return warnings.flatMap((one) =>
    one.startsWith(IGNORED) ? one.slice(IGNORED.length + 1, -1).split(" ") : [],
  );
}

function warningsOf(unknown: readonly string[], replaced: readonly string[]): string[] {
  const warnings: string[] = [];
  if (unknown.length > 0) warnings.push(`${IGNORED}[${unknown.join(" ")}]`);
  if (replaced.length > 0) {
    warnings.push(
      `Endpoint replaced the value of these parameters with the values captured from the endpoint's path: [${replaced.join(" ")}]`,
    );
  }
  return warnings;
}

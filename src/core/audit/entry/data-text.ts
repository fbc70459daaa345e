// Request and response data as JSON for one device. Names, booleans, times, and the numbers that an engine
// declares or computes are plain; other values follow the device's rule. A mount's exempt keys apply at any
// depth: the nearest name counts.
import { type JsonObject, type JsonValue, MetadataJson, RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { declaredName, type Field } from "#sdk/logical/fields/field.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { AuditSubject } from "../../model/audit-log.ts";
import { RawJsonText } from "./raw-json-text.ts";
import { isTimestamp } from "./timestamp.ts";
import type { DataRules } from "./value-text.ts";

const NUMERIC_TYPES: ReadonlySet<Field<unknown>["type"]> = new Set([
  "integer",
  "number",
  "duration",
  "boolean",
]);

/** Marks the parameters that are declared as numbers. Any other number may be a secret, such as a PIN. */
export function auditedParameters({ request, fields = {} }: AuditSubject): ReadonlyMap<string, Parameter> {
  let marked: Map<string, Parameter> | undefined;
  for (const [name, value] of request.parameters) {
    const field = fields[declaredName(fields, name) ?? ""];
    if (!field || field.sensitive || !(value instanceof RawJson)) continue;
    if (!NUMERIC_TYPES.has(field.type) && !field.listsNumbers) continue;
    marked ??= new Map(request.parameters);
    marked.set(name, new MetadataJson(value.bytes));
  }
  return marked ?? request.parameters;
}

/** `undefined` for a request without parameters. */
export function parametersText(
  parameters: ReadonlyMap<string, Parameter>,
  rules: DataRules,
): string | undefined {
  if (parameters.size === 0) return undefined;
  let text = "";
  for (const [name, parameter] of parameters) {
    text += `${text === "" ? "{" : ","}${JSON.stringify(name)}:${valueText(parameter, rules, rules.clearKeys.has(name))}`;
  }
  return `${text}}`;
}

export function objectText(object: JsonObject, rules: DataRules): string {
  let text = "";
  for (const name of Object.keys(object)) {
    const value = object[name];
    if (value === undefined) continue;
    text += `${text === "" ? "{" : ","}${JSON.stringify(name)}:${valueText(value, rules, rules.clearKeys.has(name))}`;
  }
  return text === "" ? "{}" : `${text}}`;
}

export function valueText(value: JsonValue, rules: DataRules, isClear: boolean): string {
  if (typeof value === "string") return stringText(value, rules, isClear);
  if (typeof value !== "object" || value === null) return plainText(value);
  if (value instanceof RawJson) return new RawJsonText(value, rules, isClear).text();
  if (Array.isArray(value)) return `[${value.map((item) => valueText(item, rules, isClear)).join(",")}]`;
  return bytesText(value, rules) ?? objectText(value as JsonObject, rules);
}

function stringText(value: string, rules: DataRules, isClear: boolean): string {
  return isClear || isTimestamp(value) ? JSON.stringify(value) : rules.values.ofText(value);
}

/** Numbers and booleans; values without a JSON form become null, as in the response. */
function plainText(value: unknown): string {
  return typeof value === "bigint" ? `${value}` : (JSON.stringify(value) ?? "null");
}

/** Bytes are not JSON. If an engine returns some, they must not be shown (CVE-2025-62513). */
function bytesText(value: object, rules: DataRules): string | undefined {
  if (value instanceof Secret) return rules.values.ofBytes(value.reveal());
  if (ArrayBuffer.isView(value)) {
    return rules.values.ofBytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }
  return undefined;
}

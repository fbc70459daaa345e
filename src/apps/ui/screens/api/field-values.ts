// Converts between form input and API values.
import { isObject, type JsonObject, objectOf, parseJson, textOf, textsOf } from "../../api/json.ts";
import { lineOfRepeatedKey } from "../../api/repeated-key.ts";
import type { ApiField } from "./open-api.ts";

/** Input by field name; a list has one item per line. */
export type Typed = Readonly<Record<string, string>>;

const UNITS = [
  ["d", 86_400],
  ["h", 3600],
  ["m", 60],
] as const;

/** Converts 5400 to "90m". */
export function durationText(seconds: number): string {
  if (seconds === 0) return "";
  // A special value, such as -1 for "disabled".
  if (seconds < 0) return String(seconds);
  const [unit, size] = UNITS.find(([, one]) => seconds % one === 0) ?? ["s", 1];
  return `${seconds / size}${unit}`;
}

/** What saving an emptied number stores; `undefined` for other fields. */
export function emptiedNumber(field: ApiField): string | 0 | undefined {
  return field.isDuration || field.type === "integer" ? (field.form?.default ?? 0) : undefined;
}

/** Whether a stored 0 differs from the default, which may also be the value of another field. */
export function showsZero({ form }: ApiField): boolean {
  return (form?.default ?? form?.defaultFrom) !== undefined;
}

/** Multiline values that are sent unchanged, since the server splits them. */
export const STATEMENTS = /_statements$/;

/** The policies of Consul and Nomad roles belong to those systems. */
export function namesAclPolicies(type: string, field: string): boolean {
  return /^(token_)?policies$/.test(field) && type !== "consul" && type !== "nomad";
}

/**
 * Whether a list is edited as JSON, because one item per line would alter it. No separator of statements is
 * valid for every database, and a plugin may need numbers or objects as items.
 */
function isJsonList({ name, isExternal }: ApiField, value: unknown): boolean {
  if (!Array.isArray(value)) return false;
  if (STATEMENTS.test(name)) return value.length > 1;
  return value.some((one) => (typeof one === "string" ? linesOf(one).length > 1 : isExternal));
}

function typedValue(field: ApiField, value: unknown): string {
  const { name, type, isDuration } = field;
  if (value === undefined || value === null) return "";
  if (value === 0 && showsZero(field)) return "0";
  if (isDuration && typeof value === "number") return durationText(value);
  if (isJsonList(field, value)) return JSON.stringify(value, null, 2);
  if (type === "array" && Array.isArray(value)) return value.map((one) => textOf(one)).join("\n");
  // Some reads return a list as one string. Sent back as an item, it would become a single name.
  if (type === "array" && typeof value === "string" && !STATEMENTS.test(name))
    return value.replace(/\s*,\s*/g, "\n");
  if (isObject(value)) return Object.keys(value).length === 0 ? "" : JSON.stringify(value, null, 2);
  return textOf(value);
}

/** The input of a write-only secret that is stored and stays. */
export const KEPT = "\0kept";

/** Initial input: the stored values, or the defaults. */
export function typedOf(fields: readonly ApiField[], stored: JsonObject | undefined): Typed {
  const known = fields.map((field) => {
    const value = stored ? stored[field.name] : field.byDefault;
    return [field.name, stored?.[`${field.name}_set`] === true ? KEPT : typedValue(field, value)];
  });
  return Object.fromEntries(known);
}

export interface Sent {
  readonly fields: readonly ApiField[];
  readonly typed: Typed;
  /** The values when the form was opened. */
  readonly before: Typed;
  /** The stored object, for paths that need its unchanged fields too. */
  readonly stored?: JsonObject | undefined;
}

/** Thrown if the text of a field cannot be converted. */
export class InputError extends Error {
  readonly field: string;
  /** The key of the UI text, and the name that it shows. */
  readonly reason: "notJson" | "nameTwice" | "fileRepeatsKey" | "changedMeanwhile";
  readonly subject: string;

  constructor(field: string, reason: InputError["reason"], subject = field) {
    super(`${field}: ${reason}`);
    this.field = field;
    this.reason = reason;
    this.subject = subject;
  }
}

/**
 * Sends an unchanged field only if the path would not keep it. The server treats every field as new input:
 * it may resolve a name again, or require a permission for it.
 *
 * @throws InputError
 */
export function bodyOf({ fields, typed, before, stored }: Sent): JsonObject {
  const given = fields.flatMap((field): [string, unknown][] => {
    const { name } = field;
    const [value = "", first = ""] = [typed[name], before[name]];
    if (value === KEPT) return field.hasKeepFlag ? [[`${name}_set`, true]] : [];
    // A KMIP role rejects cleared checkboxes next to the choice of all or no operations.
    const isWhole = typed.operation_all === "true" || typed.operation_none === "true";
    if (isWhole && value === "false") return [];
    // Reads return a deprecated name only until the setting is written under its current name.
    const key = field.oldName && typedValue(field, stored?.[field.oldName]) !== "" ? field.oldName : name;
    if (value !== first) return [[key, sentValue(field, value, stored?.[name])]];
    // Not converted to text and back, which could alter it.
    const kept = stored?.[name] ?? undefined;
    const isSet = value !== "" || kept === 0 || typedValue(field, field.byDefault) !== "";
    return kept !== undefined && isSet && !field.isKept ? [[key, kept]] : [];
  });
  return { ...policyCas({ fields, typed, before, stored }), ...Object.fromEntries(given) };
}

/** A policy with `cas_required` needs its current version. `rebased` detects conflicting changes. */
function policyCas({ typed, before, stored }: Sent): JsonObject {
  const isRequired =
    "policy" in typed && "cas" in typed && [typed, before].some((one) => one.cas_required === "true");
  const cas = stored ? stored.version : -1;
  return isRequired && cas !== undefined ? { cas } : {};
}

export function changedFields({ fields, typed, before }: Sent): readonly ApiField[] {
  // A checkbox without a stored value is off.
  const plain = ({ type }: ApiField, text = ""): string => (type === "boolean" ? text || "false" : text);
  return fields.filter((field) => plain(field, typed[field.name]) !== plain(field, before[field.name]));
}

/**
 * The user's changes, applied to the object as it is stored now, so that saving does not undo those of
 * others.
 *
 * @throws InputError if another user changed one of the same fields
 */
export function rebased(input: Sent, stored: JsonObject): Sent {
  const before = typedOf(input.fields, stored);
  const typed = { ...before };
  for (const { name } of changedFields(input)) {
    const value = input.typed[name] ?? "";
    if (before[name] !== input.before[name] && before[name] !== value)
      throw new InputError(name, "changedMeanwhile");
    typed[name] = value;
  }
  return { ...input, typed, before, stored };
}

/** Fields that the user emptied or turned off. */
export function clearedFields(input: Sent): readonly ApiField[] {
  return changedFields(input).filter(({ name }) => /^(false)?$/.test(input.typed[name] ?? ""));
}

/** Cleared fields that still have their value, since some paths treat an empty value as omitted. */
export function unclearedFields(input: Sent, saved: JsonObject): readonly ApiField[] {
  const after = typedOf(input.fields, saved);
  // A number that already had its default keeps it.
  return clearedFields(input).filter(
    (one) => after[one.name] === input.before[one.name] && !one.form?.default,
  );
}

/** Write-only secrets that saving would delete. */
export function droppedSecrets({ fields, typed, before }: Sent): readonly ApiField[] {
  return fields.filter(({ name }) => before[name] === KEPT && !typed[name]);
}

/** Settings that decide where a stored secret is sent, or whose it is. */
const BINDS_SECRETS =
  /(^|_)(address|hosts?|hostname|port|ur[il]|endpoint|environment|org_name|scheme|client_id|access_key|client_cert|plugin_name|identity_token_audience)$/;

/** Stored secrets that the server may drop, because they were entered for another server or account. */
export function secretsAtRisk(input: Sent): readonly ApiField[] {
  if (!changedFields(input).some(({ name }) => BINDS_SECRETS.test(name))) return [];
  // With a keep flag, the server rejects the change instead.
  return input.fields.filter(({ name, hasKeepFlag }) => input.typed[name] === KEPT && !hasKeepFlag);
}

/** Secrets that an external plugin may delete, because saving omits them. */
export function omittedSecrets({ fields, typed, stored }: Sent): readonly ApiField[] {
  return fields.filter(
    ({ name, isExternal, isSensitive }) =>
      stored && isExternal && (typed[name] === KEPT || (isSensitive && !typed[name])),
  );
}

function sentValue(field: ApiField, value: string, stored: unknown): unknown {
  const { name, type } = field;
  if (type === "boolean") return value === "true";
  if (isJsonList(field, stored) && /^\s*\[/.test(value)) return jsonOf(name, value);
  if (type === "array") return STATEMENTS.test(name) && value.trim() !== "" ? [value.trim()] : linesOf(value);
  // Tuning a mount ignores an empty TTL.
  if (value === "" && /^(default|max)_lease_ttl$/.test(name)) return "system";
  if (value === "") return type === "object" ? {} : (emptiedNumber(field) ?? "");
  if (type !== "object" && (type !== "" || !/^[[{]/.test(value))) return value;
  const pairs = linesOf(value).map((line) => /^\s*([^\s={][^={]*?)\s*=(.*)$/.exec(line));
  if (type === "object" && pairs.every((pair) => pair !== null)) {
    return mapOf(name, pairs);
  }
  return jsonOf(name, value);
}

function jsonOf(field: string, text: string): unknown {
  if (lineOfRepeatedKey(text) !== undefined) throw new InputError(field, "fileRepeatsKey");
  try {
    return parseJson(text);
  } catch {
    throw new InputError(field, "notJson");
  }
}

/** Maps whose values can be lists of alternatives. */
const WITH_LISTS = /^bound_claims$/;

function mapOf(field: string, pairs: readonly RegExpExecArray[]): JsonObject {
  const map = new Map<string, string | string[]>();
  for (const [, key = "", text = ""] of pairs) {
    const earlier = map.get(key);
    if (earlier !== undefined && !WITH_LISTS.test(field)) throw new InputError(field, "nameTwice", key);
    map.set(key, earlier === undefined ? text.trim() : [earlier, text.trim()].flat());
  }
  return Object.fromEntries(map);
}

const ITEM = /-----BEGIN[\s\S]*?-----END[^\n]*|[^\n]+/g;

/** One item per line. A PEM block is a single item with all its lines. */
export function linesOf(value: string): readonly string[] {
  return (value.match(ITEM) ?? []).filter((line) => line.trim() !== "");
}

/** Finds the field that an error message of the server refers to. */
export function fieldNamedBy(message: string, fields: readonly ApiField[]): ApiField | undefined {
  const found = fields.flatMap((field) => {
    const at = message.search(new RegExp(`(?<![\\w])${field.name}(?![\\w])`));
    return at < 0 ? [] : [{ field, at }];
  });
  return found.sort((a, b) => a.at - b.at)[0]?.field;
}

/** The request for the stored settings. By default, a UI header returns only its first value. */
export function readOf(path: string): { method: "GET"; path: string; query?: Record<string, string> } {
  return {
    method: "GET",
    path,
    ...(path.startsWith("sys/config/ui/headers/") && { query: { multivalue: "true" } }),
  };
}

/** The stored settings as a write takes them, with `NAME_set` for each write-only secret. */
export function storedIn({ data, body }: { data: JsonObject; body: JsonObject }, path = ""): JsonObject {
  const secrets = Object.fromEntries(textsOf(body.secrets_set).map((name) => [`${name}_set`, true]));
  return { ...asWritten(data, path), ...secrets };
}

/** Some of Vault's responses have another shape than the request. */
function asWritten(data: JsonObject, path: string): JsonObject {
  // A policy at its legacy path.
  if (/(^|\/)policy\//.test(path) && typeof data.rules === "string") {
    const { rules, ...own } = data;
    return { ...own, policy: rules };
  }
  // A config draft in a file format has a single item.
  if (/(^|\/)draft\/.+\.(ya?ml|json|toml|xml|txt)$/i.test(path) && isObject(data.items)) {
    const { items, ...own } = data;
    return { ...own, ...objectOf(items) };
  }
  const { connection_details: details, root_credentials_rotate_statements: statements, ...rest } = data;
  // A database connection.
  if (isObject(details)) return { ...rest, ...details, root_rotation_statements: statements };
  // An audited request header is below its name.
  const [only, ...others] = Object.values(data);
  if (others.length === 0 && isObject(only) && Object.keys(only).join() === "hmac") return only;
  // An LDAP user with a comma in a group name.
  if (Array.isArray(data.groups_list)) {
    const { groups_list, ...own } = data;
    return { ...own, groups: groups_list };
  }
  // An MFA method.
  if (/^(totp|duo|okta|pingid)$/.test(textOf(data.type))) {
    const { name, pushinfo, ...own } = data;
    return { ...own, method_name: name, ...(pushinfo !== undefined && { push_info: pushinfo }) };
  }
  // A Google Cloud roleset or static account.
  if (isObject(data.bindings)) {
    const blocks = Object.entries(data.bindings).map(
      ([resource, roles]) => `resource ${JSON.stringify(resource)} { roles = ${JSON.stringify(roles)} }`,
    );
    return { ...data, bindings: blocks.join("\n") };
  }
  // A Google Cloud auth role.
  if (isObject(data.bound_labels))
    return { ...data, bound_labels: Object.entries(data.bound_labels).map((pair) => pair.join(":")) };
  // An Alibaba Cloud role.
  const { remote_policies: remote, inline_policies: inline } = data;
  return {
    ...data,
    ...(Array.isArray(remote) && {
      remote_policies: remote.map(objectOf).map(({ name, type }) => `name:${name},type:${type}`),
    }),
    ...(Array.isArray(inline) && { inline_policies: inline.map((one) => objectOf(one).policy_document) }),
  };
}

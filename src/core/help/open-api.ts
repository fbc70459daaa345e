// Builds an OpenAPI 3.0.2 document from declared paths, with the extensions that Vault's web UI and client
// generators read.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { VAULT_VERSION } from "#lib/base/version.ts";
import type { Field, Fields } from "#sdk/logical/fields/field.ts";
import type { DeclaredOperation } from "#sdk/logical/operation.ts";
import type { Access, AnyPath } from "#sdk/logical/path.ts";

const INFO = {
  title: "Vault API",
  description: "The HTTP API of a Coffer server. All API routes are prefixed with `/v1/`.",
  version: VAULT_VERSION,
  license: { name: "Apache-2.0", url: "https://www.apache.org/licenses/LICENSE-2.0" },
};
const MERGE_PATCH = "application/merge-patch+json";
const OK = { 200: { description: "OK" } };
const NOTHING = { 204: { description: "empty body" } };

export interface PathGroup {
  /** With a slash at both ends. */
  readonly base: string;
  /** Parameters for the placeholders in `base`. */
  readonly parameters: readonly JsonObject[];
  readonly paths: readonly AnyPath<unknown>[];
  /** In place of `paths`: an OpenAPI document whose paths are relative to `base`. */
  readonly document?: JsonObject;
}

export function pathItemsOf({ base, parameters, paths, document }: PathGroup): [string, JsonObject][] {
  if (!document) return paths.map((path) => [base + templateOf(path.pattern), pathItem(path, parameters)]);
  return Object.entries((document.paths ?? {}) as JsonObject).map(([path, item]) => [
    base + path.replace(/^\//, ""),
    withParameters(item as JsonObject, parameters),
  ]);
}

/**
 * @param hidesVersion a setting of the listener that received the request
 * @param paths the path items of `groups`, if the caller has already built them
 */
export function openApiOf(
  groups: readonly PathGroup[],
  hidesVersion = false,
  paths: JsonObject = Object.fromEntries(groups.flatMap(pathItemsOf)),
): JsonObject {
  const schemas = groups.map(
    ({ document }) => ((document?.components as JsonObject)?.schemas ?? {}) as JsonObject,
  );
  return {
    openapi: "3.0.2",
    info: hidesVersion ? { ...INFO, version: "" } : INFO,
    paths,
    components: { schemas: Object.assign({}, ...schemas) },
  };
}

function withParameters(item: JsonObject, more: readonly JsonObject[]): JsonObject {
  if (more.length === 0) return item;
  return { ...item, parameters: [...more, ...((item.parameters ?? []) as readonly JsonObject[])] };
}

/** Turns `roles/:name/:rest*` into `roles/{name}/{rest}`. */
function templateOf(pattern: string): string {
  const words = pattern.split("/").map((word) => (word.startsWith(":") ? `{${nameOf(word)}}` : word));
  return words.join("/");
}

function nameOf(word: string): string {
  return word.slice(1).replace("*", "");
}

function pathItem(path: AnyPath<unknown>, given: readonly JsonObject[]): JsonObject {
  const { pattern, operations, access, exists, summary } = path;
  const captured = pattern
    .split("/")
    .filter((word) => word.startsWith(":"))
    .map(nameOf);
  const parameters = [
    ...given,
    ...captured.map((name) => pathParameter(name, path.fields[name]?.description)),
  ];
  const body = bodySchema(path, captured);
  return {
    description: path.description ?? summary,
    "x-coffer-unsupported": path.isUnsupported ?? false,
    ...accessFlag(access),
    ...(exists && { "x-vault-createSupported": true }),
    ...(parameters.length > 0 && { parameters }),
    ...(operations.update && {
      post: operation(path, "update", { requestBody: content("application/json", body), ...keepsFlag(path) }),
    }),
    ...(operations.patch && { patch: operation(path, "patch", { requestBody: content(MERGE_PATCH, body) }) }),
    ...((operations.read || operations.list) && { get: get(path) }),
    ...(operations.delete && { delete: operation(path, "delete", { responses: NOTHING }) }),
  };
}

/** Reads and lists are both GET requests. */
function get(path: AnyPath<unknown>): JsonObject {
  const { read, list } = path.operations;
  if (!list) return operation(path, "read", {});
  const flag = { name: "list", in: "query", schema: { type: "string", ...(!read && { enum: ["true"] }) } };
  const parameters = [{ ...flag, description: "Return a list if `true`", ...(!read && { required: true }) }];
  return operation(path, read ? "read" : "list", { parameters });
}

function operation(path: AnyPath<unknown>, name: DeclaredOperation, more: JsonObject): JsonObject {
  const declared = path.operations[name];
  return {
    summary: declared?.summary ?? path.summary,
    ...accessFlag(declared?.access),
    ...("requestBody" in more && { "x-coffer-writeEffect": path.writeEffect ?? "ordinary" }),
    responses: OK,
    ...more,
  };
}

function accessFlag(access: Access | undefined): JsonObject {
  if (access === "none") return { "x-vault-unauthenticated": true };
  return access === "sudo" || access === "node" ? { "x-vault-sudo": true } : {};
}

function keepsFlag({ keepsOmitted }: AnyPath<unknown>): JsonObject {
  if (!keepsOmitted) return {};
  return { "x-coffer-keepsOmitted": { except: keepsOmitted === true ? [] : keepsOmitted.except } };
}

export function pathParameter(name: string, description = "", more: JsonObject = {}): JsonObject {
  return { name, description, in: "path", schema: { type: "string", ...more }, required: true };
}

function content(type: string, schema: JsonObject): JsonObject {
  return { content: { [type]: { schema } } };
}

function bodySchema(
  { fields, defaults = {} }: { fields: Fields; defaults?: JsonObject },
  captured: readonly string[],
): JsonObject {
  const own = Object.entries(fields).filter(([name]) => !captured.includes(name));
  return {
    type: "object",
    properties: Object.fromEntries(own.map(([name, field]) => [name, property(field, defaults[name])])),
  };
}

function property(field: Field<unknown>, byDefault: JsonValue | undefined = field.byDefault): JsonObject {
  return {
    ...typeOf(field),
    description: field.description,
    ...(byDefault !== undefined && { default: byDefault }),
    ...(field.sensitive === true && { "x-vault-displayAttrs": { sensitive: true } }),
    ...(splitsItems(field) && { "x-coffer-splitsItems": true }),
    ...formHints(field),
  };
}

/** Not `enum` or `default`, with which generated clients would reject or send other values. */
function formHints({ form, currentName, isIgnored }: Field<unknown>): JsonObject {
  if (currentName) return { "x-coffer-form": { hidden: true, aliasOf: currentName, ...form } };
  if (isIgnored) return { "x-coffer-form": { hidden: true } };
  return form ? { "x-coffer-form": { ...form } } : {};
}

/** Whether a comma separates values even within an item of a JSON array, so that it cannot be data. */
function splitsItems(field: Field<unknown>): boolean {
  const items = field.type === "array" && field.parse(["a,b"]);
  return Array.isArray(items) && items.length > 1;
}

function typeOf({ type }: Field<unknown>): JsonObject {
  if (type === "any") return {};
  if (type === "duration") return { type: "integer", format: "seconds" };
  return type === "array" ? { type, items: { type: "string" } } : { type };
}

// A request's parameters, from query or body. Unless it really is a form, a body is JSON whatever its content
// type, because curl labels it as a form. Limits are checked before anything is allocated (CVE-2025-6203).
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { JsonError, type JsonLimits } from "#lib/base/json/json-limits.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { JsonScanner } from "#lib/base/json/scan-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { percentDecode } from "#lib/http/request-target.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import { MAX_QUERY_PARAMETERS } from "./limits.ts";

export const NO_PARAMETERS: ReadonlyMap<string, Parameter> = new Map();

/** A repeated name yields a list. @param what names the input in errors @throws VaultError */
export function parseQuery(query: string, what = "query"): ReadonlyMap<string, Parameter> {
  if (query === "") return NO_PARAMETERS;
  const parameters = new Map<string, Parameter>();
  const parts = query.split("&", MAX_QUERY_PARAMETERS + 1);
  if (parts.length > MAX_QUERY_PARAMETERS) {
    throwInvalid(`a ${what} has at most ${MAX_QUERY_PARAMETERS} parameters`);
  }
  for (const part of parts) {
    if (part === "") continue;
    const equals = part.indexOf("=");
    const name = decodeText(equals < 0 ? part : part.slice(0, equals), what);
    const value = equals < 0 ? "" : decodeText(part.slice(equals + 1), what);
    add(parameters, name, value);
  }
  return parameters;
}

function add(parameters: Map<string, Parameter>, name: string, value: string): void {
  const before = parameters.get(name);
  if (before === undefined) parameters.set(name, value);
  else if (typeof before === "string") parameters.set(name, [before, value]);
  else (before as string[]).push(value);
}

function decodeText(text: string, what: string): string {
  const spaced = text.includes("+") ? text.replaceAll("+", " ") : text;
  return spaced.includes("%") ? percentDecode(spaced, what) : spaced;
}

/** A boolean as Go parses it; false without a value. @throws VaultError without a message, as in Vault */
export function queryFlag(parameters: ReadonlyMap<string, Parameter>, name: string): boolean {
  const value = parameters.get(name) ?? "";
  if (value === "") return false;
  const flag = typeof value === "string" ? parseBoolean(value) : undefined;
  return flag ?? throwInvalid("");
}

const FORM = "application/x-www-form-urlencoded";
const OPEN_OBJECT = 0x7b;
const OPEN_LIST = 0x5b;
/** The longest body that is checked for `null` with surrounding whitespace. */
const MOST_OF_NULL = 16;

const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

export function parseBody(
  bytes: Uint8Array,
  contentType: string | undefined,
  limits: JsonLimits,
): ReadonlyMap<string, Parameter> {
  const body = withoutMark(bytes);
  const first = firstLetter(body);
  if (first === undefined) return new Map();
  if (contentType?.startsWith(FORM) && first !== OPEN_OBJECT && first !== OPEN_LIST) return parseForm(body);
  if (isNull(body)) return new Map();
  const parameters = parseJson(body, limits);
  if (body.length > MAX_NAMES_LENGTH) requireShortNames(parameters);
  return parameters;
}

/** Unlike values, names are decoded for every request, and every audit device writes them in full. */
const MAX_NAMES_LENGTH = 4 * 1024 * 1024;

function requireShortNames(parameters: ReadonlyMap<string, Parameter>): void {
  if (parameters.keys().reduce((length, name) => length + name.length, 0) > MAX_NAMES_LENGTH)
    throwInvalid(`parameter names can have at most ${MAX_NAMES_LENGTH} characters in total`);
}

/** Editors on Windows write a byte order mark, and curl sends the file as it is. */
function withoutMark(bytes: Uint8Array): Uint8Array {
  return BYTE_ORDER_MARK.every((byte, at) => bytes[at] === byte) ? bytes.subarray(3) : bytes;
}

/** Go's client sends `null` for a write without data (`vault write -f`). */
function isNull(body: Uint8Array): boolean {
  return body.length < MOST_OF_NULL && new TextDecoder().decode(body).trim() === "null";
}

function firstLetter(body: Uint8Array): number | undefined {
  for (let at = 0; at < body.length; at++) {
    const byte = body[at];
    if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return byte;
  }
  return undefined;
}

function parseJson(body: Uint8Array, limits: JsonLimits): ReadonlyMap<string, Parameter> {
  const parameters = new Map<string, Parameter>();
  try {
    for (const { name, start, end } of new JsonScanner(body, limits).members()) {
      parameters.set(name, new RawJson(body.subarray(start, end)));
    }
  } catch (error) {
    throw error instanceof JsonError ? rejectionOf(error) : error;
  }
  return parameters;
}

function rejectionOf({ kind, message }: JsonError): VaultError {
  return new VaultError(
    kind === "size" ? "too_large" : "invalid_request",
    `failed to parse JSON input: ${message}`,
  );
}

/** Fits the longest JSON string with every byte percent-encoded. */
const MAX_FORM_BYTES = 4 * 1024 * 1024;
const [PLUS, SPACE] = [0x2b, 0x20];

function parseForm(body: Uint8Array): ReadonlyMap<string, Parameter> {
  if (body.length > MAX_FORM_BYTES)
    throw new VaultError("too_large", `a form can have at most ${MAX_FORM_BYTES} bytes: send JSON instead`);
  // Replacing in a string allocates for each match.
  const spaced = body.map((byte) => (byte === PLUS ? SPACE : byte));
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(spaced);
  } catch {
    throwInvalid("the form is not valid UTF-8");
  }
  return joined(parseQuery(text, "form"));
}

/** A repeated form field becomes one comma-separated string, which all list fields accept. */
function joined(fields: ReadonlyMap<string, Parameter>): ReadonlyMap<string, Parameter> {
  return new Map([...fields].map(([name, value]) => [name, Array.isArray(value) ? value.join(",") : value]));
}

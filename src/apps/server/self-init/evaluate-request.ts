// Turns a declared request into one that can be sent, by reading its environment variables, files, and
// earlier requests and responses. Errors never repeat a value.
import { describeReadFault, type FileAccess } from "#config/files/file-access.ts";
import {
  type DeclaredValue,
  sourcesOf,
  type ValueSource,
  type ValueType,
} from "#config/initialize/declared-value.ts";
import { type DeclaredRequest, REQUEST_OPERATIONS } from "#config/initialize/initialize.ts";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { isMembers } from "#lib/base/json/merge-patch.ts";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { decodeText } from "#lib/base/text-file.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";

export type EvaluatedRequest = Readonly<ReturnType<typeof evaluateRequest>>;

export interface NodeInputs {
  readonly environment: EnvironmentVariables;
  readonly files: Pick<FileAccess, "read">;
}

export interface RequestInputs extends NodeInputs {
  /** By request name. A request that failed has no response. */
  readonly earlier: ReadonlyMap<string, { readonly request: JsonObject; readonly response?: JsonObject }>;
}

const MAX_FILE_BYTES = 1024 * 1024;

/** @throws VaultError invalid_request */
export function evaluateRequest(declared: DeclaredRequest, inputs: RequestInputs) {
  const field = <T extends ValueType>(name: string, value: DeclaredValue, type: T): Converted[T] =>
    convert(evaluate(value, inputs), type) ?? throwInvalid(`${name} must be of type ${type}`);
  const operation = field("operation", declared.operation, "string");
  const { token, data, allowFailure } = declared;
  return {
    operation:
      REQUEST_OPERATIONS.find((known) => known === operation) ??
      throwInvalid(`operation must be one of ${REQUEST_OPERATIONS.join(", ")}`),
    path: field("path", declared.path, "string"),
    token: token && field("token", token, "string"),
    data: data ? field("data", data, "map") : {},
    allowsFailure: allowFailure ? field("allow_failure", allowFailure, "bool") : false,
  };
}

export function sourcesOfRequest({
  operation,
  path,
  token,
  data,
  allowFailure,
}: DeclaredRequest): ValueSource[] {
  return [operation, path, token, data, allowFailure].flatMap((value) => (value ? sourcesOf(value) : []));
}

/** Checks what can be checked before the first request. @throws VaultError invalid_request */
export function checkInputs(request: DeclaredRequest, inputs: NodeInputs): void {
  const all = { ...inputs, earlier: new Map() };
  const sources = sourcesOfRequest(request);
  const local = sources.filter(({ kind }) => kind === "env" || kind === "file");
  if (local.length === sources.length) evaluateRequest(request, all);
  else for (const source of local) read(source, all);
}

/** @throws VaultError invalid_request */
export function readInputFile(path: string, { files }: Pick<NodeInputs, "files">): Uint8Array {
  const content = files.read(path, MAX_FILE_BYTES);
  if (typeof content !== "string") return content;
  const limit = content === "too large" ? ` (the limit is ${MAX_FILE_BYTES} bytes)` : "";
  throwInvalid(`the file ${path} ${describeReadFault(content)}${limit}`);
}

function evaluate(value: DeclaredValue, inputs: RequestInputs): JsonValue {
  switch (value.kind) {
    case "literal":
      return value.value;
    case "list":
      return value.values.map((inner) => evaluate(inner, inputs));
    case "map":
      return Object.fromEntries(value.members.map(([name, inner]) => [name, evaluate(inner, inputs)]));
    case "evaluated": {
      const converted = convert(read(value.source, inputs), value.type);
      if (converted !== undefined) return converted;
      throwInvalid(`${describe(value.source)} is not of type ${value.type}`);
    }
  }
}

function read(source: ValueSource, inputs: RequestInputs): JsonValue {
  if (source.kind === "env") {
    const text = inputs.environment[source.name];
    return text ?? (source.isRequired ? throwInvalid(`${describe(source)} is not set`) : "");
  }
  if (source.kind === "file") {
    const text = decodeText(readInputFile(source.path, inputs));
    // Editors end a file with a line break, which would silently become part of a password.
    return text?.replace(/^([^\r\n]*)\r?\n$/, "$1") ?? throwInvalid(`${describe(source)} is not UTF-8 text`);
  }
  let found: unknown = inputs.earlier.get(source.of)?.[source.kind];
  for (const name of source.selector)
    found = isMembers(found) && Object.hasOwn(found, name) ? found[name] : undefined;
  return (found as JsonValue | undefined) ?? throwInvalid(`${describe(source)} does not exist`);
}

function describe(source: ValueSource): string {
  if (source.kind === "env") return `the environment variable ${source.name}`;
  if (source.kind === "file") return `the file ${source.path}`;
  const whole = `the ${source.kind} of ${source.of}`;
  return source.selector.length === 0 ? whole : `the field ${source.selector.join(".")} in ${whole}`;
}

interface Converted {
  string: string;
  int: number;
  float64: number;
  bool: boolean;
  "[]string": readonly string[];
  map: JsonObject;
  any: JsonValue;
}

const CONVERSIONS: { [T in ValueType]: (value: JsonValue) => Converted[T] | undefined } = {
  string: toText,
  int: (value) => (Number.isSafeInteger(toNumber(value)) ? toNumber(value) : undefined),
  float64: toNumber,
  bool: (value) => parseBoolean(toText(value) ?? ""),
  "[]string": (value) => {
    const texts = (Array.isArray(value) ? value : value === "" ? [] : [value]).map(toText);
    return texts.every((text) => text !== undefined) ? texts : undefined;
  },
  map: (value) => (isMembers(value) ? (value as JsonObject) : undefined),
  any: (value) => value,
};

function convert<T extends ValueType>(value: JsonValue, type: T): Converted[T] | undefined {
  return CONVERSIONS[type](value);
}

function toText(value: JsonValue): string | undefined {
  return typeof value === "object" ? undefined : String(value);
}

function toNumber(value: JsonValue): number | undefined {
  const text = toText(value)?.trim();
  return text && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

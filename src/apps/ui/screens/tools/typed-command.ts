// Parses a `vault` command and converts it to a request.
import type { JsonObject } from "../../api/json.ts";
import type { RepeatableRequest } from "../../api/repeatable-request.ts";
import { findMount } from "../../state/find-mount.ts";

type Reason =
  | "commandArgument"
  | "commandNoData"
  | "commandUnknown"
  | "commandPathMissing"
  | "commandOption"
  | "commandOptionValue"
  | "commandPlaceholder"
  | "commandQuote"
  | "commandVersion2"
  | "nameTwice"
  | "nothingMounted";

/** Thrown for an invalid command. The message is a UI text key. */
export class CommandError extends Error {
  readonly reason: Reason;
  readonly values: Readonly<Record<string, string>>;

  constructor(reason: Reason, values: Readonly<Record<string, string>> = {}) {
    super(reason);
    this.name = "CommandError";
    this.reason = reason;
    this.values = values;
  }
}

interface Mount {
  readonly path: string;
  /** Of kv. */
  readonly version: 1 | 2;
}

export interface TypedCommand {
  /** The command without its values, which may be secret. */
  readonly shown: string;
  /** `undefined` for help on the commands. */
  readonly request: RepeatableRequest | undefined;
  /** The field to print; empty for all. */
  readonly field: string;
}

interface Typed {
  readonly path: string;
  readonly values: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
}

type Request = Pick<RepeatableRequest, "method" | "path" | "query" | "body">;

const COMMANDS: Readonly<Record<string, (typed: Typed) => Request>> = {
  read: ({ path, values }) => ({ method: "GET", path, query: values }),
  write: ({ path, values }) => ({ method: "POST", path, body: values }),
  list: ({ path }) => ({ method: "LIST", path }),
  delete: ({ path }) => ({ method: "DELETE", path }),
  help: ({ path }) => ({ method: "GET", path, query: { help: "1" } }),
};

/** The commands of `vault kv` with their method, and the part of the API of version 2. */
const KV_COMMANDS: Readonly<Record<string, readonly [RepeatableRequest["method"], part: string]>> = {
  get: ["GET", "data"],
  put: ["POST", "data"],
  patch: ["PATCH", "data"],
  list: ["LIST", "metadata"],
  delete: ["DELETE", "data"],
  undelete: ["POST", "undelete"],
  destroy: ["POST", "destroy"],
  "metadata get": ["GET", "metadata"],
  "metadata delete": ["DELETE", "metadata"],
};

const KV_1_COMMANDS: readonly string[] = ["get", "put", "list", "delete"];

const FLAGS: readonly string[] = ["f", "force"];
const OPTIONS: readonly string[] = ["field", "wrap-ttl", ...FLAGS];
/** Options of version 2, with the commands that honor them. */
const VERSION_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  version: ["get"],
  versions: ["delete", "undelete", "destroy"],
  cas: ["put", "patch"],
};
/** They select what a command acts on. */
const TARGET_OPTIONS: readonly string[] = ["mount", ...Object.keys(VERSION_OPTIONS)];
const KV_OPTIONS: readonly string[] = [...OPTIONS, ...TARGET_OPTIONS];
const EXAMPLE = "read secret/data/app/db";
/** Stands for a value in displayed commands. */
const PLACEHOLDER = "…";

const WORD = /(?:[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+/g;

/** Splits like a shell: at spaces, except within quotes or after a backslash. */
function wordsOf(line: string): readonly string[] {
  // Skipping an unclosed quote would store a truncated value.
  if (line.replace(WORD, "").trim() !== "") throw new CommandError("commandQuote");
  return Array.from(line.matchAll(WORD), ([word]) =>
    word.replace(
      /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/g,
      (_, plain?: string, quoted?: string, one?: string) =>
        plain ?? quoted?.replace(/\\(["\\$`])/g, "$1") ?? one ?? "",
    ),
  );
}

/** @throws CommandError */
export function commandOf(line: string, mounts: readonly Mount[]): TypedCommand {
  const words = wordsOf(line.trim().replace(/^vault\s+/, ""));
  const isKv = words[0] === "kv";
  const length = isKv ? (words[1] === "metadata" ? 3 : 2) : 1;
  const [command = "help", ...rest] = [words.slice(0, length).join(" ") || "help", ...words.slice(length)];
  const name = isKv ? command.slice("kv ".length) : command;
  if (!Object.hasOwn(isKv ? KV_COMMANDS : COMMANDS, name))
    throw new CommandError("commandUnknown", { word: command });
  const typed = typedOf(rest, isKv ? KV_OPTIONS : OPTIONS);
  const { path, values, options } = typed;
  const given = Object.entries(options).filter(([option]) => TARGET_OPTIONS.includes(option));
  const shown = [
    command,
    ...given.map(([option, value]) => `-${option}=${value}`),
    path,
    ...Object.keys(values).map((one) => `${one}=${PLACEHOLDER}`),
  ]
    .join(" ")
    .trim();
  const field = options.field ?? "";
  if (path === "" && command === "help") return { shown, request: undefined, field };
  if (path === "") throw new CommandError("commandPathMissing", { example: EXAMPLE });
  const request = isKv ? kvRequest(name, typed, mounts) : (COMMANDS[name]?.(typed) as Request);
  const hasVersions = "versions" in options || /^(undelete|destroy)$/.test(name);
  if (hasVersions && !/^\d+(,\d+)*$/.test(options.versions ?? ""))
    throw new CommandError("commandOptionValue", { option: "-versions" });
  requireValuesUsed(request, typed);
  const wrapTtl = options["wrap-ttl"];
  return { shown, request: { ...request, ...(wrapTtl && { wrapTtl }) }, field };
}

/** A skipped value could widen a deletion, and a write without values could reset an object. */
function requireValuesUsed({ method, query }: Request, { values, options }: Typed): void {
  const [name] = Object.keys(values);
  const writesValues = (method === "POST" || method === "PATCH") && !("versions" in options);
  if (name !== undefined && !writesValues && query !== values)
    throw new CommandError("commandOption", { option: `${name}=${PLACEHOLDER}` });
  if (name === undefined && writesValues && !("f" in options || "force" in options))
    throw new CommandError("commandNoData");
}

/** The path, names with values, and options, in any order. */
function typedOf(words: readonly string[], known: readonly string[]): Typed {
  const pairOf = (text: string): [string, string] => {
    const at = text.indexOf("=");
    return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
  };
  const options = words
    .filter((word) => word.startsWith("-"))
    .map((word) => pairOf(word.replace(/^--?/, "")));
  const [path = "", ...pairs] = words.filter((word) => !word.startsWith("-"));
  const other = options.find(([name]) => !known.includes(name));
  if (other) throw new CommandError("commandOption", { option: `-${other[0]}` });
  const unclear = options.find(([name, value]) => (FLAGS.includes(name) ? !/^(true)?$/.test(value) : !value));
  if (unclear) throw new CommandError("commandOptionValue", { option: `-${unclear[0]}` });
  // The CLI reads `@file` and `-` from a file and from standard input. `\@` stands for a literal `@`.
  if (!pairs.every((word) => /^[^=]+=(?!@|-$)/.test(word))) throw new CommandError("commandArgument");
  const values = pairs.map(pairOf).map(([name, value]) => [name, value.replace(/^\\@/, "@")] as const);
  const names = [...values.map(([name]) => name), ...options.map(([name]) => `-${name}`)];
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice) throw new CommandError("nameTwice", { name: twice });
  if (values.some(([, value]) => value === PLACEHOLDER)) throw new CommandError("commandPlaceholder");
  return {
    path: path.replace(/^\/(v1\/)?/, ""),
    values: Object.fromEntries(values),
    options: Object.fromEntries(options),
  };
}

/** The paths of `vault kv` lack the part that version 2 has after the mount. */
function kvRequest(command: string, { path, values, options }: Typed, mounts: readonly Mount[]): Request {
  const { mount: named, version, versions, cas } = options;
  const whole = named === undefined ? path : `${named.replace(/\/$/, "")}/${path}`;
  const [mount] = findMount(mounts, whole.replace(/\/$/, "")) ?? [];
  if (!mount) throw new CommandError("nothingMounted");
  const [method, part] = KV_COMMANDS[command] ?? ["GET", "data"];
  const below = whole.slice(mount.path.length);
  if (mount.version === 1 && !KV_1_COMMANDS.includes(command))
    throw new CommandError("commandVersion2", { word: `kv ${command}` });
  // An ignored option would let the command delete or overwrite more than was asked for.
  for (const [option, commands] of Object.entries(VERSION_OPTIONS))
    if (option in options && (mount.version === 1 || !commands.includes(command)))
      throw new CommandError("commandOption", { option: `-${option}` });
  // It would be sent as null, which skips the check.
  if (cas !== undefined && !/^\d+$/.test(cas))
    throw new CommandError("commandOption", { option: `-cas=${cas}` });
  if (mount.version === 1) {
    return { method, path: mount.path + below, ...(method === "POST" && { body: values }) };
  }
  if (versions !== undefined) {
    const body = { versions: versions.split(",").map(Number) };
    return { method: "POST", path: `${mount.path}${command}/${below}`, body };
  }
  return {
    method,
    path: `${mount.path}${part}/${below}`,
    ...(version !== undefined && { query: { version } }),
    ...((method === "POST" || method === "PATCH") && { body: dataOf(values, cas) }),
  };
}

function dataOf(data: JsonObject, cas: string | undefined): JsonObject {
  return { data, ...(cas !== undefined && { options: { cas: Number(cas) } }) };
}

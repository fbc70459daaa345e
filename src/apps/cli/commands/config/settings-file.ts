// Settings in files: properties, `.env`, JSON and YAML. Nested values get names with dots, as in Spring.
import { basename } from "node:path";
import { dotenvValue } from "#lib/base/dotenv.ts";
import { writeProperties } from "#lib/base/properties.ts";
import { withLineFeeds } from "#lib/base/text-file.ts";
import { scanEnv } from "#lib/secret-files/env-file.ts";
import {
  ENV_NAME,
  JSON_NAME,
  linesUnlikeEnv,
  PROPERTIES_NAME,
  TABLE_NAME,
  YAML_NAME,
} from "#lib/secret-files/file-names.ts";
import { relaxedJsonAsYaml } from "#lib/secret-files/json-file.ts";
import { isRecord } from "#lib/secret-files/json-parts.ts";
import { checkLimit, LIMITS } from "#lib/secret-files/limits.ts";
import { scanProperties } from "#lib/secret-files/properties-file.ts";
import { UnreadableFile, WARNINGS } from "#lib/secret-files/secret-file.ts";
import { isSopsFile } from "#lib/secret-files/sops.ts";
import { parseYaml } from "#lib/secret-files/yaml-file.ts";
import { CliError } from "../../cli-error.ts";

export const FILE_FORMATS = ["properties", "env", "json", "yaml"] as const;
export type FileFormat = (typeof FILE_FORMATS)[number];

export interface FileSettings {
  readonly items: Readonly<Record<string, string>>;
  readonly comments: Readonly<Record<string, string>>;
}

/** The first match decides: `.env.json` is JSON. */
const FORMAT_NAMES = [
  ["json", JSON_NAME],
  ["yaml", YAML_NAME],
  ["properties", PROPERTIES_NAME],
  ["env", ENV_NAME],
] as const;

/** @param path of the file @throws CliError if the name does not tell the format */
export function fileFormatOf(path: string, given: string | undefined): FileFormat {
  // The dot lets a file that is named only `json` or `env` match.
  const name = `.${given ?? basename(path).toLowerCase()}`;
  const [format] = FORMAT_NAMES.find(([, pattern]) => pattern.test(name)) ?? [];
  if (format && !TABLE_NAME.test(name)) return format;
  const choices = FILE_FORMATS.map((one) => `-as=${one}`).join(" or ");
  throw new CliError(`The format of ${path} is unknown: specify it with ${choices}`);
}

export type Warn = (message: string) => void;

/** @param path of the file @throws CliError whose message contains no value */
export async function readSettings(
  text: string,
  format: FileFormat,
  warn: Warn = () => {},
  path = "",
): Promise<FileSettings> {
  if (isSopsFile(text)) warn("the file is encrypted with SOPS, so its values are ciphertext");
  try {
    if (format === "properties") return readCommentedProperties(text, warn);
    if (format !== "env") return { items: await readTree(withLineFeeds(text), format, warn), comments: {} };
    for (const line of linesUnlikeEnv(basename(path).toLowerCase(), text))
      warn(`line ${line} has INI, TOML or HCL syntax, which becomes part of the value`);
    return { items: readEnv(text, warn), comments: {} };
  } catch (error) {
    throw error instanceof UnreadableFile ? new CliError(`Error reading the file: ${error.message}`) : error;
  }
}

/** Warnings name lines, because a key may be the rest of a multiline value. @throws UnreadableFile */
export function readCommentedProperties(text: string, warn: Warn): FileSettings {
  const { values, comments, replaced, escaped, stray } = scanProperties(text, "settings");
  for (const line of replaced) warn(`the name on line ${line} is set again later; the last value is used`);
  for (const line of escaped)
    warn(`a backslash on line ${line} is read as an escape, as in Java; to keep it, write \\\\`);
  for (const line of stray)
    warn(`line ${line} does not have the form key=value; its first word becomes a name`);
  return { items: values, comments };
}

function readEnv(text: string, warn: Warn): Record<string, string> {
  const { values, ignored, replaced, unclear, commented, escaped, trimmed, shell } = scanEnv(text);
  if (unclear.length > 0) throw new CliError(`The value on line ${unclear[0]} needs single quotes`);
  if (ignored.length > 0) throw new CliError(`Line ${ignored[0]} does not have the form NAME=value`);
  for (const line of replaced) warn(`the name on line ${line} is set again later; the last value is used`);
  for (const line of commented) warn(`the comment on line ${line} is not part of the value`);
  for (const line of escaped) warn(`the value on line ${line} keeps its backslashes, as in a shell`);
  for (const line of trimmed) warn(`the whitespace around the value on line ${line} is removed`);
  for (const line of shell) warn(`line ${line}: ${WARNINGS.shell}`);
  return values;
}

/** JSON is also parsed as YAML, which keeps the notation of numbers. */
async function readTree(text: string, format: "json" | "yaml", warn: Warn): Promise<Record<string, string>> {
  checkLimit(text.length, LIMITS.yaml);
  const isJson = format === "json" && /^\s*[{[/]/.test(text);
  const { documents, warnings } = await parseYaml(isJson ? relaxedJsonAsYaml(text) : text);
  if (documents.length > 1) throw new UnreadableFile("exceeds a limit", "one YAML document per file");
  for (const { line, about } of warnings) {
    if (about !== "disputed") warn(`the ${about} on line ${line} is not part of the value`);
    else if (!isJson) warn(`YAML parsers disagree on the value on line ${line}`);
  }
  const [tree = ""] = documents;
  if (tree === "") return {};
  if (tree === null || typeof tree === "string") throw new CliError("The file must contain key-value pairs");
  return flattened(tree, warn);
}

function flattened(tree: unknown, warn: Warn): Record<string, string> {
  const items = new Map<string, string>();
  const empty: string[] = [];
  let nameCharacters = 0;
  const visit = (node: unknown, name: string): void => {
    checkLimit(name.length, LIMITS.path);
    // Each name repeats those of its parents, and YAML aliases multiply the names.
    nameCharacters += name.length;
    checkLimit(nameCharacters, LIMITS.names);
    if (Array.isArray(node) || isRecord(node)) {
      if (name !== "" && Object.keys(node).length === 0) empty.push(name);
      // A null is empty, as in Spring.
      for (const [key, child] of Object.entries(node)) visit(child ?? "", childName(node, name, key));
    } else if ((items.get(name) ?? node) !== node) throw new CliError(`The item ${name} is set twice`);
    else items.set(name, String(node));
  };
  visit(tree, "");
  for (const name of empty) warn(`${name} is an empty list or object and is not imported`);
  return Object.fromEntries(items);
}

function childName(parent: unknown, name: string, key: string): string {
  if (Array.isArray(parent)) return `${name}[${key}]`;
  return name === "" ? key : `${name}.${key}`;
}

export async function writeSettings(
  items: Readonly<Record<string, string>>,
  format: FileFormat,
  warn: Warn = () => {},
): Promise<string> {
  if (format === "properties") return writeProperties(items);
  if (format === "json") return `${JSON.stringify(items, undefined, 2)}\n`;
  if (format === "env") return writeEnv(items, warn);
  const { yamlOutput } = await import("../../output/yaml.ts");
  return yamlOutput(items);
}

function writeEnv(items: Readonly<Record<string, string>>, warn: Warn): string {
  for (const [variable, names] of Map.groupBy(Object.keys(items), variableOf))
    if (names.length > 1) warn(`${names.join(", ")} all become ${variable}; most readers use the last value`);
  return Object.entries(items)
    .map(([name, value]) => `${variableOf(name)}=${dotenvValue(value)}\n`)
    .join("");
}

/** `db.url` becomes `DB_URL`. */
function variableOf(name: string): string {
  return name
    .toUpperCase()
    .replace(/\W+/g, "_")
    .replace(/^(?=\d)/, "_");
}

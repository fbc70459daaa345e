// Reads a file of secrets in any supported format. It never changes or drops a value without reporting it,
// and no path, key name or error contains a value.
import { utf8 } from "#lib/base/bytes.ts";
import { parseKeepingNumbers } from "#lib/base/json/raw-json.ts";
import { decodeText, placeOfFault, withLineFeeds } from "#lib/base/text-file.ts";
import { isBitwarden, readBitwarden } from "./bitwarden.ts";
import { ASSIGNMENT, COMMENT_OR_EMPTY, isBase64, scanEnv } from "./env-file.ts";
import { ENV_NAME, JSON_NAME, linesUnlikeEnv, PROPERTIES_NAME, TABLE_NAME, YAML_NAME } from "./file-names.ts";
import { FoundItems } from "./found-items.ts";
import { lineOfDuplicateKey, parseJson, withoutComments } from "./json-file.ts";
import { isRecord, type Json } from "./json-parts.ts";
import { readKeePass } from "./keepass.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { readNamed } from "./named-values.ts";
import { readOnePassword } from "./one-password.ts";
import { scanProperties } from "./properties-file.ts";
import {
  AmbiguousFile,
  type ReadOptions,
  type SecretFile,
  type TextFormat,
  UnreadableFile,
  warningsAt,
} from "./secret-file.ts";
import { isSopsFile } from "./sops.ts";
import { readTable } from "./table.ts";
import { DELIMITER_LINE } from "./table-layout.ts";
import { parseYaml } from "./yaml-file.ts";
import { isZip, unzip } from "./zip.ts";

export { AmbiguousFile, UnreadableFile };

interface Given extends ReadOptions {
  /** With its extension. */
  readonly name: string;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** The start of an INI or TOML section. */
const SECTION = /^[ \t]*\[\[?[A-Za-z_][^\n[\]]*\]\]?[ \t]*(?:[#;]|$)/m;

/** The first line of a YAML mapping or document. */
const YAML_START = /^(?:[\w.-]+:|---)(?:[ \t]|$)/;

/** Lets callers reject a file before they load it. @throws UnreadableFile */
export function checkFileSize(bytes: number): void {
  checkLimit(bytes, LIMITS.archive);
}

/** @throws UnreadableFile */
export async function readSecretFile(given: Given): Promise<SecretFile> {
  const found = await read(given);
  const { secrets, leftOut } = found;
  if (secrets.length + leftOut.length === 0) throw new UnreadableFile("nothing in it");
  // Text of any kind, in which no line is a setting.
  if (secrets.length === 0 && leftOut.every(({ why }) => why === "no name and value"))
    throw new UnreadableFile("unknown");
  return found;
}

async function read(given: Given): Promise<SecretFile> {
  const { name, bytes, password } = given;
  checkFileSize(bytes.length);
  if (isKeePassDatabase(bytes)) throw new UnreadableFile("KeePass database");
  if (isZip(bytes)) return await readArchive(bytes, password);
  checkLimit(bytes.length, LIMITS.text);
  const isProperties = given.format
    ? given.format === "properties"
    : PROPERTIES_NAME.test(name.toLowerCase());
  // Java falls back to this encoding too.
  const decoded = isProperties
    ? (decodeText(bytes) ?? new TextDecoder("latin1").decode(bytes))
    : textOf(bytes);
  const text = withLineFeeds(decoded);
  if (text.trim() === "") throw new UnreadableFile("nothing in it");
  if (isSopsFile(text)) throw new UnreadableFile("encrypted with SOPS");
  const title = titleOf(name);
  switch (given.format ?? formatOf(name.toLowerCase(), text)) {
    case "xml":
      return readKeePass(text);
    case "json":
      return await readJson(text, title, password);
    case "yaml":
      return await readYaml(text, title);
    case "csv": {
      const delimiter = given.delimiter ?? (/\.tsv$/i.test(name) ? "\t" : undefined);
      // Only the line ending that the rows use is converted. Other carriage returns are part of a value.
      const ending = /\r\n?|\n/.exec(decoded)?.[0] ?? "\n";
      const rows = ending === "\r" ? text : decoded.replaceAll(ending, "\n");
      return readTable(rows, title, { ...given, delimiter });
    }
    case "properties":
      return readPropertiesFile(text, title, given);
    case "env":
      return readEnv(text, title, given);
  }
}

function textOf(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  if (text === undefined) throw new UnreadableFile("no text", /line \d+/.exec(placeOfFault(bytes))?.[0]);
  return text;
}

/** In `.env.production`, the last part is a name and not an extension. */
function titleOf(name: string): string {
  const visible = name.replace(/^\.+/, "");
  const isEnvVariant = /^\.env\.(?!(json|ya?ml|[ct]sv|txt)$)/i.test(name);
  return (isEnvVariant ? visible : visible.replace(/\.\w+$/, "")) || "env";
}

/** Marks a file for a shell, unless it continues a value. Java would name every such key `export`. */
const SHELL_EXPORT = /^(?<!\\\n)[ \t]*export[ \t]+[\w.-]+[ \t]*=/m;

/** The extension decides, unless the text is unmistakably a renamed export. */
function formatOf(name: string, text: string): TextFormat {
  if (/^\s*<(?:\?xml|!--|KeePassFile)/.test(text)) return "xml";
  if (YAML_NAME.test(name)) return isJson(text) ? "json" : "yaml";
  if (/^\s*\{\s*"/.test(text)) return "json";
  if (PROPERTIES_NAME.test(name)) return SHELL_EXPORT.test(text) ? "env" : "properties";
  if (TABLE_NAME.test(name) || DELIMITER_LINE.test(text)) return "csv";
  if (/^\s*</.test(text)) return "xml";
  if (/^\s*\{/.test(text) || (JSON_NAME.test(name) && /^\s*\//.test(text))) return "json";
  if (linesUnlikeEnv(name, text).length > 0 && !SECTION.test(text))
    throw new AmbiguousFile("format", ["env"]);
  return formatOfLines(name, text);
}

function formatOfLines(name: string, text: string): TextFormat {
  const lines = text.split("\n", LIMITS.values.max);
  const first = lines.find((line) => !COMMENT_OR_EMPTY.test(line)) ?? "";
  if (/^\s*\[/.test(text) && !SECTION.test(first)) return "json";
  if (ENV_NAME.test(name)) return "env";
  // Other parsers would take parts of its values for keys.
  if (YAML_START.test(first)) throw new AmbiguousFile("format", ["yaml", "properties", "env", "csv"]);
  // Padded base64 looks like a key without a value, and keys are displayed.
  const settings = lines.filter((line) => !COMMENT_OR_EMPTY.test(line));
  if (first !== "" && settings.every(isShortBase64)) throw new AmbiguousFile("format", ["env"]);
  if (ASSIGNMENT.test(first) || !/[,;\t]/.test(first)) return "env";
  if (lines.some((line) => ASSIGNMENT.test(line))) throw new AmbiguousFile("format", ["env", "csv"]);
  // In `keys[0]=ab,cd`, the first cell would display the start of a value.
  if (/^[^,;\t]*=/.test(first)) throw new AmbiguousFile("format", ["properties", "csv"]);
  // So would a single line, such as a password or a .netrc entry.
  if (settings.length < 2) throw new AmbiguousFile("format", ["csv"]);
  return "csv";
}

/** Too short for the `.env` parser to reject it. */
function isShortBase64(line: string): boolean {
  const word = line.trim();
  return word.length % 4 === 0 && /^[\w+/-]+==?$/.test(word) && /[a-z]/.test(word) && !isBase64("", word);
}

/** JSON in a YAML file is read as JSON, which keeps the types of its values. */
function isJson(text: string): boolean {
  if (!/^\s*\{/.test(text)) return false;
  try {
    parseJson(text);
    return true;
  } catch (error) {
    if (error instanceof UnreadableFile && error.fault === "not valid") return false;
    throw error;
  }
}

/** Both versions of the format start with this signature. */
function isKeePassDatabase(bytes: Uint8Array): boolean {
  return [0x03, 0xd9, 0xa2, 0x9a].every((byte, at) => bytes[at] === byte);
}

/** 1Password's archive, and Bitwarden's with attachments. */
async function readArchive(
  bytes: Uint8Array<ArrayBuffer>,
  password: string | undefined,
): Promise<SecretFile> {
  const { name, content, names } = await unzip(bytes, ["export.data", "data.json"]);
  if (!content) throw new UnreadableFile(names.includes("[Content_Types].xml") ? "spreadsheet" : "unknown");
  const data = parseJson(textOf(content));
  if (name === "export.data") return readOnePassword(data);
  if (data.encrypted !== false && !isBitwarden(data)) throw new UnreadableFile("unknown");
  const files = names.filter((one) => one !== name && !one.endsWith("/"));
  return await readBitwarden(data, password, files);
}

async function readJson(source: string, title: string, password: string | undefined): Promise<SecretFile> {
  const text = withoutComments(source);
  const data = parseJson(text, "last value");
  const file = isBitwarden(data)
    ? await readBitwarden(data, password)
    : readNamed("JSON", title, [mappingOf(parseKeepingNumbers(utf8(text)))]);
  const line = lineOfDuplicateKey(text);
  return { ...file, warnings: line === undefined ? [] : [{ line, about: "repeated" }] };
}

async function readYaml(text: string, title: string): Promise<SecretFile> {
  const { documents, warnings } = await parseYaml(text);
  return { ...readNamed("YAML", title, documents.map(mappingOf)), warnings };
}

function mappingOf(data: unknown): Json {
  if (!isRecord(data)) throw new UnreadableFile(Array.isArray(data) ? "list" : "unknown");
  return data;
}

function readPropertiesFile(text: string, title: string, { format }: Given): SecretFile {
  // Files with this extension often have INI comments, which Java reads as keys that nothing uses.
  const semicolon = format ? "key" : "comment";
  const { values, replaced, escaped, literal, stray, disabled } = scanProperties(text, "secrets", semicolon);
  const found = new FoundItems("Java properties");
  if (Object.keys(values).length > 0) found.addSecret(title, values);
  for (const line of replaced) found.leaveOut(`line ${line}`, "set again later");
  for (const line of disabled) found.leaveOut(`line ${line}`, "not supported");
  return { ...found.file, warnings: warningsAt({ escape: escaped, literal, separator: stray }) };
}

function readEnv(text: string, title: string, { escapes }: Given): SecretFile {
  const lines = text.split("\n", LIMITS.values.max);
  const { values, ignored, replaced, unclear, commented, escaped, trimmed, shell } = scanEnv(text, escapes);
  const backslash = escapes === undefined ? escaped : [];
  const section = ignored.find((line) => SECTION.test(lines[line - 1] ?? ""));
  if (section !== undefined) throw new UnreadableFile("has sections", `line ${section}`);
  const [unreadable] = unclear;
  if (unreadable !== undefined && backslash.includes(unreadable))
    throw new AmbiguousFile("escapes", [true, false], `line ${unreadable}`);
  if (unreadable !== undefined) throw new UnreadableFile("needs quotes", `line ${unreadable}`);
  const found = new FoundItems(".env");
  if (Object.keys(values).length > 0) found.addSecret(title, values);
  for (const line of ignored) found.leaveOut(`line ${line}`, "no name and value");
  for (const line of replaced) found.leaveOut(`line ${line}`, "set again later");
  return {
    ...found.file,
    warnings: warningsAt({ comment: commented, backslash, whitespace: trimmed, shell }),
  };
}

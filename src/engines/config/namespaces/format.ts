// As in Apollo, a namespace's name sets its format: `application` holds properties, `routes.yaml` YAML.
// Parsers load on first use.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { parseYamlDocuments, requireYamlSize } from "#sdk/framework/parse-yaml.ts";

export type Format = "properties" | "json" | "yaml" | "toml" | "xml" | "text";

const SUFFIXES: Readonly<Record<string, Format>> = {
  json: "json",
  yaml: "yaml",
  yml: "yaml",
  toml: "toml",
  xml: "xml",
  txt: "text",
};

/** Name of the single item in formats other than properties. Apollo clients expect it. */
export const CONTENT = "content";

export function formatOf(name: string): Format {
  const suffix = name.slice(name.lastIndexOf(".") + 1).toLowerCase();
  return Object.hasOwn(SUFFIXES, suffix) && name.includes(".") ? (SUFFIXES[suffix] as Format) : "properties";
}

/** @throws VaultError invalid_request with the error's position, never the content */
export async function requireFormat(format: Format, text: string): Promise<void> {
  if (format === "yaml") await requireYamlSize(CONTENT, text);
  const mistake = await findMistake(format, text);
  if (mistake !== undefined) throwInvalid(`content: not valid ${format.toUpperCase()}${mistake}`);
}

/** @returns the position, if the parser reports one */
async function findMistake(format: Format, text: string): Promise<string | undefined> {
  if (format === "json") return mistakeInJson(text);
  if (format === "yaml") {
    const parsed = await parseYamlDocuments(text);
    return "mistake" in parsed ? placeOf(parsed.mistake.line, parsed.mistake.col) : undefined;
  }
  if (format !== "toml") return undefined;
  const { parse, TomlError } = await import("smol-toml");
  try {
    parse(text);
    return undefined;
  } catch (error) {
    return error instanceof TomlError ? placeOf(error.line, error.column) : "";
  }
}

function mistakeInJson(text: string): string | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    const [, at] = /at position (\d+)/.exec(String(error)) ?? [];
    if (at === undefined) return "";
    const lines = text.slice(0, Number(at)).split("\n");
    return placeOf(lines.length, (lines.at(-1)?.length ?? 0) + 1);
  }
}

function placeOf(line: number | undefined, column: number | undefined): string {
  return line === undefined ? "" : ` at line ${line}, column ${column ?? 1}`;
}

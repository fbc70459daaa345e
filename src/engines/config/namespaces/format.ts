// The format of a namespace's content. Its name says it, as for Apollo's clients: `application` holds
// properties, `routes.yaml` YAML. The parsers are loaded with the first content that needs them.
import { throwInvalidRequest } from "#lib/base/vault-error.ts";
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

/** The only item of a namespace without properties: its text. Apollo's clients look for this name. */
export const CONTENT = "content";

export function formatOf(name: string): Format {
  const suffix = name.slice(name.lastIndexOf(".") + 1).toLowerCase();
  return Object.hasOwn(SUFFIXES, suffix) && name.includes(".") ? (SUFFIXES[suffix] as Format) : "properties";
}

/** @throws VaultError invalid_request with the place of the mistake, never with the text */
export async function requireFormat(format: Format, text: string): Promise<void> {
  if (format === "yaml") await requireYamlSize(CONTENT, text);
  const mistake = await findMistake(format, text);
  if (mistake !== undefined) throwInvalidRequest(`content: not valid ${format.toUpperCase()}${mistake}`);
}

/** @returns its place, as far as the parser tells it */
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

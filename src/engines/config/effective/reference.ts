// References to secrets within values: `${secret:secret/app/db#password}`. Without `#` it is another
// program's placeholder, such as Spring's `${secret:default}`, and stays as it is.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { parseYamlDocuments } from "#sdk/framework/parse-yaml.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { Format } from "../namespaces/format.ts";

const REFERENCE = /\$\{secret:\/?([^{}#\s]+)#([^{}#\s]+)\}/g;

export interface Reference {
  /** As written in the value. */
  readonly text: string;
  readonly path: string;
  readonly field: string;
}

export function referencesIn(value: string): readonly Reference[] {
  if (!value.includes("${secret:")) return [];
  return [...value.matchAll(REFERENCE)].map(([text, path = "", field = ""]) => ({ text, path, field }));
}

/** @param secrets by reference. @returns the value with secrets inserted, quoted for its format */
export async function withSecrets(
  value: string,
  format: Format,
  secrets: ReadonlyMap<string, string>,
): Promise<string> {
  const replaced = (text: string, quote = (secret: string) => secret): string =>
    text.replace(REFERENCE, (reference) => quote(secrets.get(reference) ?? reference));
  switch (format) {
    case "json":
      // In valid JSON, references occur only in strings.
      return replaced(value, inJson);
    case "xml":
      return replaced(value, inXml);
    case "yaml":
      return inYaml(value, replaced);
    case "toml":
      return inToml(value, replaced);
    default:
      return replaced(value);
  }
}

function inJson(secret: string): string {
  return JSON.stringify(secret).slice(1, -1);
}

function inXml(secret: string): string {
  return secret.replace(/[<>&"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
}

/** About how many bytes a secret takes in a document of this format, with its escapes. */
export function insertedSize(secret: string, format: Format): number {
  return Buffer.byteLength(inJson(format === "xml" ? inXml(secret) : secret));
}

type Replace = (text: string, quote?: (secret: string) => string) => string;

/** Requotes each scalar for its new content. */
async function inYaml(value: string, replaced: Replace): Promise<string> {
  const { visit } = await import("yaml");
  const parsed = await parseYamlDocuments(value);
  if ("mistake" in parsed) return throwInvalid(`content: not valid YAML at line ${parsed.mistake.line}`);
  if (parsed.documents.length === 0) return value;
  const pause = timeSlices();
  let result = "";
  for (const document of parsed.documents) {
    visit(document, {
      Scalar(_key, node) {
        if (typeof node.value !== "string") return;
        const text = replaced(node.value);
        if (text === node.value) return;
        // A secret such as `123` or `yes` stays a string.
        node.value = text;
        node.type = "QUOTE_DOUBLE";
      },
    });
    await pause();
    result += document.toString({ lineWidth: 0 });
  }
  return result;
}

/** TOML literal strings have no escapes, so they cannot hold every secret. */
async function inToml(value: string, replaced: Replace): Promise<string> {
  const { parse } = await import("smol-toml");
  const text = replaced(value, (secret) => inJson(secret).replaceAll("\u007f", "\\u007f"));
  const pause = timeSlices();
  const original = parse(value);
  await pause();
  const expected = JSON.stringify(replacedIn(original, replaced));
  await pause();
  try {
    if (JSON.stringify(parse(text)) === expected) return text;
  } catch {
    // Falls through to the same error.
  }
  return throwInvalid(
    "content: a secret does not fit into single quotes of TOML: write its reference in double quotes",
  );
}

function replacedIn(value: unknown, replaced: Replace): unknown {
  if (typeof value === "string") return replaced(value);
  if (Array.isArray(value)) return value.map((item) => replacedIn(item, replaced));
  if (typeof value !== "object" || value === null || value instanceof Date) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, replacedIn(item, replaced)]));
}

// Unseal keys in a file: one a line, or the output of `operator init` in any format, or of sys/init.
import { pastedKey } from "#lib/base/pasted-key.ts";
import { CliError } from "../../cli-error.ts";

const FIELDS = ["unseal_keys_b64", "keys_base64", "unseal_keys_hex", "keys"];
const ANY_FIELD = /^[\s{"]*(?:(?:unseal|recovery)_keys_(?:b64|hex)|keys_base64|keys)"?\s*:/m;

/** @throws CliError when the file has recovery keys only */
export async function keysInFile(text: string): Promise<string[]> {
  const keys = ANY_FIELD.test(text) ? await keysInFields(text) : keysInLines(text);
  if (keys.length === 0 && /recovery[ _]key/i.test(text))
    throw new CliError(
      "The file contains recovery keys, which cannot decrypt data: the old server uses auto-unseal. Pass its seal block with -seal=FILE.",
    );
  return keys;
}

function keysInLines(text: string): string[] {
  const lines = text.split("\n").filter((line) => pastedKey(line) !== "");
  // What `operator init` printed has more lines than those of the keys.
  const labelled = lines.filter((line) => /(?:unseal|recovery) key \d+:/i.test(line));
  return labelled.length > 0 ? labelled.filter((line) => /unseal/i.test(line)) : lines;
}

/** JSON is YAML too. */
async function keysInFields(text: string): Promise<string[]> {
  const { parse } = await import("yaml");
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = parse(text);
  } catch (error) {
    throw new CliError("The file with the unseal keys is neither valid JSON nor YAML", 1, error as Error);
  }
  const lists = FIELDS.map((name) => fields[name]).filter((list) => Array.isArray(list) && list.length > 0);
  return (lists[0] as unknown[] | undefined)?.map(String) ?? [];
}

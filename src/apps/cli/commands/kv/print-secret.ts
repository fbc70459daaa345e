// Prints KV responses in sections for path, metadata and data.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { dataRows } from "../../output/envelope-fields.ts";
import { printEnvelope, printTable, printWarnings } from "../../output/print.ts";
import { escapeControls } from "../../output/text.ts";

export async function printWritten(
  call: Call<FlagSet>,
  envelope: Envelope,
  path: string,
): Promise<undefined> {
  if (!isTable(call, envelope)) return await printEnvelope(call, envelope);
  printPath(call, "Secret Path", path);
  if (envelope.data !== undefined) printPart(call, "Metadata", envelope.data);
  printWarnings(call, envelope.warnings);
}

export async function printVersion(
  call: Call<FlagSet>,
  envelope: Envelope,
  path: string,
): Promise<undefined> {
  if (!isTable(call, envelope)) return await printEnvelope(call, envelope);
  printPath(call, "Secret Path", path);
  const { metadata, data } = envelope.data ?? {};
  if (isJsonObject(metadata)) {
    printPart(call, "Metadata", metadata);
    call.say("");
  }
  if (isJsonObject(data)) printPart(call, "Data", data);
  printWarnings(call, envelope.warnings);
}

export function printPath(call: Call<FlagSet>, title: string, path: string): void {
  call.terminal.out(`${heading(title, path.length)}${escapeControls(path)}\n\n`);
}

export function printPart(call: Call<FlagSet>, title: string, part: JsonObject): void {
  call.terminal.out(heading(title, tableWidth(Object.keys(part))));
  printTable(call, [["Key", "Value"], ...dataRows(part)]);
}

export function isTable(call: Call<FlagSet>, { wrapInfo }: Envelope): boolean {
  return call.isHumanReadable && wrapInfo === undefined;
}

/** Matches the width in Vault's client. */
function heading(title: string, width: number): string {
  const wanted = width - title.length - 2;
  const signs = Math.ceil((wanted <= 0 ? 4 : wanted) / 2);
  return `${"=".repeat(signs)} ${title} ${"=".repeat(signs)}\n`;
}

/** Width of a table whose longest key is the longest of `names`. */
function tableWidth(names: readonly string[]): number {
  return Math.max(0, ...names.map((name) => name.length)) + "    Value".length;
}

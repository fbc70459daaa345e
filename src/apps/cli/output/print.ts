// Prints the results of commands in the format of -format and -field.

import type { FlagSet } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, type Json, type JsonObject, objectOf, ownMember } from "#lib/client/json-text.ts";
import type { Call, OutputFormat } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { dataRows, envelopeRows, fieldValue } from "./envelope-fields.ts";
import { envelopeJson, jsonOutput, sortedMembers } from "./json.ts";
import { table } from "./table.ts";
import { escapeControls, plainText } from "./text.ts";

type AnyCall = Call<FlagSet>;
/** Field order in JSON: `fixed` keeps it. */
type Order = "sorted" | "fixed";

/** Prints a response, or one value with -field. */
export async function printEnvelope(call: AnyCall, envelope: Envelope): Promise<undefined> {
  if (call.field !== undefined) {
    printWarnings(call, envelope.warnings);
    return await printField(call, fieldValue(envelope, call.field), call.field);
  }
  if (call.format !== "table") {
    return await printValue(call, envelopeJson(envelope), "fixed");
  }
  printRows(call, envelopeRows(envelope));
  printWarnings(call, envelope.warnings);
}

/** Prints an object, or one value with -field. */
export async function printData(
  call: AnyCall,
  data: JsonObject,
  order: Order = "sorted",
): Promise<undefined> {
  if (call.field !== undefined) return await printField(call, ownMember(data, call.field), call.field);
  if (call.format !== "table") return await printValue(call, data, order);
  printRows(call, dataRows(data));
}

/** Prints one name per line. */
async function printKeys(call: AnyCall, keys: readonly string[]): Promise<undefined> {
  if (call.format !== "table") return await printValue(call, [...keys]);
  printTable(call, [["Keys"], ...keys.map((key) => [key])]);
}

/**
 * For json and yaml only.
 * @throws CliError for another format
 */
export async function printValue(call: AnyCall, value: Json, order: Order = "sorted"): Promise<undefined> {
  const text = await rendered(value, call.format, order);
  call.terminal.out(text.endsWith("\n") ? text : `${text}\n`);
}

export async function printField(call: AnyCall, value: Json | undefined, field: string): Promise<undefined> {
  if (value === undefined) throw new CliError(`Field "${field}" not present in secret`);
  if (call.format !== "table") {
    const text = await rendered(value, call.format, "sorted");
    call.terminal.out(call.terminal.stdoutIsTty && !text.endsWith("\n") ? `${text}\n` : text);
    return;
  }
  const text = plainText(value);
  // A pipe gets the exact bytes; on a terminal control characters are escaped.
  call.terminal.out(call.terminal.stdoutIsTty ? `${escapeControls(text)}\n` : text);
}

type IsProblem = (row: readonly string[]) => boolean;

/**
 * @param rows the first one is the heading
 * @param isProblem selects rows to color on a terminal
 */
export function printTable(
  { terminal }: AnyCall,
  rows: readonly (readonly string[])[],
  isProblem: IsProblem = () => false,
): void {
  terminal.out(
    table(rows, {
      width: terminal.columns,
      styleName: (text) => terminal.styled(text, "heading", "out"),
      styleRow: (text, row) => (isProblem(row) ? terminal.styled(text, "problem", "out") : text),
    }),
  );
}

export function printRows(
  call: AnyCall,
  rows: readonly (readonly [string, string])[],
  isProblem?: IsProblem,
): void {
  if (rows.length > 0) printTable(call, [["Key", "Value"], ...rows], isProblem);
}

export function printWarnings(call: AnyCall, warnings: readonly string[] | undefined): void {
  if (warnings === undefined || warnings.length === 0) return;
  call.warn("WARNING! The following warnings were returned from Vault:\n");
  for (const warning of warnings) call.warn(`  * ${escapeControls(warning)}`);
  call.warn("");
}

/** For commands without -format: the server's warnings, then what was done. */
export function printSuccess(call: AnyCall, response: Envelope | undefined, sentence: string): void {
  printWarnings(call, response?.warnings);
  call.say(sentence);
}

/** For commands with -format: prints the response to a write, or what was done if there is none. */
export async function printResult(
  call: AnyCall,
  response: Envelope | undefined,
  sentence: string,
): Promise<undefined> {
  if (response !== undefined) return await printEnvelope(call, response);
  printDone(call, sentence);
}

/** Prints a sentence, except in machine-readable formats. */
export function printDone(call: AnyCall, sentence: string): void {
  if (call.format === "table") call.say(sentence);
}

export async function rendered(value: Json, format: OutputFormat, order: Order): Promise<string> {
  if (format === "json") return jsonOutput(order === "sorted" ? sortedMembers(value) : value);
  if (format === "yaml") return (await import("./yaml.ts")).yamlOutput(value);
  if (format === "raw") throw new CliError("This command does not support the -format=raw option.");
  throw new CliError(`Could not parse output: cannot use the ${format} formatter for this type`);
}

/**
 * Prints the names of a LIST response, with details if `detailed`.
 * @throws CliError for a response without names
 */
export async function printListing(
  call: Call<FlagSet>,
  envelope: Envelope,
  options: { path: string; detailed: boolean },
): Promise<undefined> {
  if (envelope.wrapInfo !== undefined) return await printEnvelope(call, envelope);
  const keys = keysOf(envelope.data?.keys);
  const keyInfo = envelope.data?.key_info;
  if (keys === undefined) throw new CliError(`No entries found at ${options.path}`, 2);
  if (options.detailed && isJsonObject(keyInfo)) await printDetailed(call, keys, keyInfo);
  else await printKeys(call, keys);
  // In every format, because a warning may say that the list is incomplete.
  printWarnings(call, envelope.warnings);
}

/** Reports an empty list as a sentence, or as `{}` in machine-readable formats. The exit code is 2. */
export function nothingListed(call: Call<FlagSet>, sentence: string): CliError {
  if (call.format === "table") return new CliError(sentence, 2);
  call.say("{}");
  return new CliError("", 2);
}

function keysOf(value: Json | undefined): string[] | undefined {
  return Array.isArray(value) ? value.map((key) => plainText(key)) : undefined;
}

async function printDetailed(
  call: Call<FlagSet>,
  keys: readonly string[],
  keyInfo: JsonObject,
): Promise<undefined> {
  if (call.format !== "table") return await printValue(call, keyInfo);
  const details = keys.map((key) => objectOf(keyInfo[key]));
  const names = [...new Set(details.flatMap((detail) => Object.keys(detail)))].sort();
  const rows = keys.map((key, index) => [key, ...names.map((name) => cellOf(details[index]?.[name]))]);
  printTable(call, [["Keys", ...names], ...rows]);
}

function cellOf(value: Json | undefined): string {
  return value === undefined ? "" : plainText(value);
}

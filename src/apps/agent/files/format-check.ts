// Checks the syntax of rendered JSON and YAML, and whether a secret's value has caused an error.

import { extname } from "node:path";
import { readYamlDocuments } from "#lib/templates/encodings/yaml-reader.ts";
import type { Piece } from "#lib/templates/language/execution.ts";
import { describe } from "#lib/templates/language/node.ts";
import { ofBuffer, toBuffer } from "#lib/templates/text/byte-text.ts";
import { Dict, List, type Value } from "#lib/templates/values/value.ts";

/** Go prints this text for a field that does not exist. */
const NO_VALUE = "<no value>";
/** Valid in both formats, inside and outside of quotes. */
const HARMLESS = "1";
/** Actions that may mix values with text of the template: a literal, a format string or another template. */
const COMPOSES = /^\{\{\s*["`]|\b(?:print(?:f|ln)?|executeTemplate)\b/;

export interface OutputOrigin {
  /** The data of the responses that the template has read. */
  readonly secrets: readonly Value[];
  readonly pieces: readonly Piece[];
}

/**
 * Whether invalid content becomes valid with harmless values. Otherwise the error is the template's own
 * style, such as a trailing comma or a comment, which the application evidently accepts.
 */
export function isBrokenByValues(path: string, content: Uint8Array, origin: OutputOrigin): boolean {
  const harmless = [...withoutPrinted(origin.pieces), ...withoutSecrets(content, origin.secrets)];
  return harmless.some((text) => formatProblem(path, toBuffer(text)) === undefined);
}

/** Finds values that a function has changed. Words, quoted strings and commas may be syntax. */
function withoutPrinted(pieces: readonly Piece[]): string[] {
  const values = printedValues(pieces);
  if (values.size === 0) return [];
  return [/^(?:[\w\s,]*|"[^"\\\n]*"|'[^'"]*')$/, /^(?:[\s,]*|'[^'"]*')$/].map((kept) => {
    const harmless = (piece: Piece, at: number): string => {
      if (!values.has(piece) || kept.test(piece.text)) return piece.text;
      return piece.text.trimEnd().endsWith(",") ? `${at},` : `${at}`;
    };
    return pieces.map(harmless).join("");
  });
}

/** Between the template's own quotes, even composed text is only a value. */
function printedValues(pieces: readonly Piece[]): Set<Piece> {
  const values = new Set<Piece>();
  let quote = "";
  for (const piece of pieces) {
    if (piece.action === undefined) quote = openQuoteAfter(piece.text, quote);
    else if (quote !== "" || !COMPOSES.test(describe(piece.action))) values.add(piece);
  }
  return values;
}

/** A quote ends with its line, only double quotes have escapes, and an apostrophe opens nothing. */
function openQuoteAfter(text: string, before: string): string {
  const start = text.lastIndexOf("\n") + 1;
  const line = (start === 0 ? before : "") + text.slice(start);
  const last = [...line.matchAll(/"(?:\\.?|[^"\\])*("?)|(?<!\w)'[^']*('?)/g)].at(-1);
  return last && !last[1] && !last[2] ? last[0].charAt(0) : "";
}

/** Finds values within composed text. */
function withoutSecrets(content: Uint8Array, secrets: readonly Value[]): string[] {
  const whole = ofBuffer(content);
  const values = [...new Set([NO_VALUE, ...secrets.flatMap(textsIn)])]
    // Mere punctuation, such as a separator, would also match the template's own.
    .filter((value) => /[^\s,:/#*{}[\]]/.test(value) || value === whole.trim())
    .sort((a, b) => b.length - a.length);
  // Plain words come last, because they may also be part of a key.
  return [values.filter((value) => /\W/.test(value)), values].map((replaced) =>
    replaced.reduce((rest, value) => rest.replaceAll(value, HARMLESS), whole),
  );
}

function textsIn(value: Value): string[] {
  if (value instanceof Dict) return [...value.entries.values()].flatMap(textsIn);
  if (value instanceof List) return value.items.flatMap(textsIn);
  return typeof value === "string" && value !== "" ? [value] : [];
}

/** @returns the error, without any part of the content; `undefined` if it is valid or another kind of file */
export function formatProblem(path: string, content: Uint8Array): string | undefined {
  switch (extname(path).toLowerCase()) {
    case ".json":
      return faultOf("JSON", () => JSON.parse(textOf(content)));
    case ".yaml":
    case ".yml":
      return faultOf("YAML", () => checkYaml(textOf(content)));
    default:
      return undefined;
  }
}

/** Skips a byte order mark, which .NET configuration files often have. @throws for invalid UTF-8 */
function textOf(content: Uint8Array): string {
  return new TextDecoder("utf-8", { fatal: true }).decode(content);
}

/** Unlike common YAML parsers, ours accepts control characters and does not break lines at a single CR. */
function checkYaml(text: string): void {
  if (/(?![\t\n\r\x85])[\p{Cc}\ufffe\uffff]/u.test(text))
    throw new Error("control characters are not allowed");
  Array.from(readYamlDocuments(Buffer.from(text.replace(/\r\n?/g, "\n")).toString("latin1")));
}

function faultOf(format: string, parse: () => unknown): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    const line = /line (\d+)/.exec((error as Error).message)?.[1];
    return `is not valid ${format}${line === undefined ? "" : ` (line ${line})`}`;
  }
}

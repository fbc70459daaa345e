// Removes values of secrets from messages, since the error of a function may contain its argument.
import { REDACTED } from "./function-error.ts";
import { fromBytes } from "./text/byte-text.ts";
import { textOf } from "./values/kinds.ts";
import { Dict, List, type Value } from "./values/value.ts";
import type { VaultResponse } from "./vault/dependency.ts";

/** Stands for `REDACTED` until the last step, so that no value matches inside an earlier replacement. */
const MARK = "\uffff";
/** The message is searched once for each value. */
const MAX_MESSAGE = 16_384;
/** Shorter values may be part of other words, so they are replaced only in quotes and as separate words. */
const MIN_BARE = 5;

/** The values that a failed call or loop received. They may have been computed from a secret. */
export interface FailedInput {
  readonly values: readonly Value[];
  /** The template's text, whose own strings are not secret. */
  readonly source: string;
  /** The message without the numbers, lists and maps that it prints. */
  readonly withoutValues: string;
}

/** The closing quote is optional, which keeps the search linear. */
const QUOTED = /"([^"\\]*(?:\\.[^"\\]*)*)"?|`([^`]*)`?/gs;

export function redact(message: string, responses: readonly VaultResponse[], input: FailedInput): string {
  const stored = responses.flatMap((response) => [...textsOf(response)]);
  if (stored.length === 0) return message;
  if (input.withoutValues.length > MAX_MESSAGE)
    return `${REDACTED} (the message is too long to check for secrets)`;
  return marked(stored, input).replaceAll(MARK, REDACTED);
}

function marked(stored: readonly string[], input: FailedInput): string {
  const { source, withoutValues: message } = input;
  const seen = new Set<Value>();
  const given = input.values.flatMap((value) => [...leavesOf(value, seen)]);
  const values = new Set([
    ...stored,
    ...given.filter((value) => isIn(message, value) && !source.includes(value)),
  ]);
  const longestFirst = [...values]
    .filter((value) => isIn(message, value))
    .sort((a, b) => b.length - a.length);
  const hidden = longestFirst.reduce(hide, message);
  if (!input.values.some((value) => textOf(value) !== undefined)) return hidden;
  // A function may quote only a part of a string, or escape it differently.
  return hidden.replace(QUOTED, (whole, quoted?: string, raw?: string) =>
    source.includes(quoted ?? raw ?? "") ? whole : `"${MARK}"`,
  );
}

function isIn(message: string, value: string): boolean {
  return value !== "" && (message.includes(value) || message.includes(JSON.stringify(value).slice(1, -1)));
}

function hide(message: string, value: string): string {
  const quoted = JSON.stringify(value);
  const hidden = message.replaceAll(quoted, `"${MARK}"`);
  if (value.length < MIN_BARE) return withoutWord(hidden, value);
  return hidden.replaceAll(value, MARK).replaceAll(quoted.slice(1, -1), MARK);
}

/**
 * Replaces only in the reason of the error: values with a digit, such as a PIN, anywhere, others only as the
 * last word, since `a` is also a word.
 */
function withoutWord(message: string, value: string): string {
  const reasonAt = message.lastIndexOf(">: ") + 1;
  const text = RegExp.escape(value);
  const word = new RegExp(/\d/.test(value) ? `(?<!\\w)${text}(?!\\w)` : `(?<!\\S)${text}$`, "g");
  return message.slice(0, reasonAt) + message.slice(reasonAt).replace(word, MARK);
}

function* textsOf(response: VaultResponse): Generator<string> {
  if (response.kind === "certificate") yield response.privateKey;
  else if (response.kind === "secret") {
    yield* leavesOf(response.secret?.data);
    yield response.secret?.auth?.clientToken ?? "";
    yield response.secret?.wrapping?.token ?? "";
  }
}

/** @param seen a template can put a map into itself, or one list into another many times */
function* leavesOf(value: Value, seen = new Set<Value>()): Generator<string> {
  if (seen.has(value)) return;
  seen.add(value);
  const text = textOf(value);
  if (text !== undefined) yield fromBytes(text);
  else if (value instanceof List) for (const item of value.items) yield* leavesOf(item, seen);
  else if (value instanceof Dict) for (const item of value.entries.values()) yield* leavesOf(item, seen);
}

// Removes values of secrets from messages, since the error of a function may contain its argument.
import { fromBytes } from "./text/byte-text.ts";
import { textOf } from "./values/kinds.ts";
import { Dict, List, type Value } from "./values/value.ts";
import type { VaultResponse } from "./vault/dependency.ts";

const MARK = "[redacted]";
/** Shorter values may be part of other words, so they are replaced only in quotes and as separate words. */
const MIN_BARE = 5;

export function redact(message: string, responses: readonly VaultResponse[]): string {
  const values = new Set(responses.flatMap((response) => [...textsOf(response)]));
  const longestFirst = [...values].filter((value) => value !== "").sort((a, b) => b.length - a.length);
  return longestFirst.reduce(hide, message);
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
  const end = /\d/.test(value) ? "(?!\\S)" : "$";
  const word = new RegExp(`(?<!\\S)${RegExp.escape(value)}${end}`, "g");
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

function* leavesOf(value: Value): Generator<string> {
  const text = textOf(value);
  if (text !== undefined) yield fromBytes(text);
  else if (value instanceof List) for (const item of value.items) yield* leavesOf(item);
  else if (value instanceof Dict) for (const item of value.entries.values()) yield* leavesOf(item);
}

// consul-template's string functions
// (https://github.com/hashicorp/consul-template/blob/main/docs/templating-language.md).
import { indexOfText, splitAtText } from "#lib/base/text-search.ts";
import { digestOf, hmacOf, md5Of } from "#lib/crypto/hash-function.ts";
import { FunctionError, SafeError } from "../function-error.ts";
import { fromBytes, ofBuffer, toBuffer, toBytes } from "../text/byte-text.ts";
import { titleOfWords, toLower, toUpper, trimSpace } from "../text/letters.ts";
import { RegularExpression } from "../text/regular-expression.ts";
import { checkSize, joinTexts, repeatText } from "../text/size.ts";
import { textDict, textList } from "../values/value.ts";
import { define, type Functions } from "./define.ts";

type Alphabet = "base64" | "base64url";

const BASE64: Readonly<Record<Alphabet, RegExp>> = {
  base64: /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/,
  base64url: /^(?:[\w-]{4})*(?:[\w-]{2}==|[\w-]{3}=)?$/,
};

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

export function encodeBase64(text: string, alphabet: Alphabet = "base64"): string {
  const encoded = toBuffer(text).toString(alphabet);
  return encoded.padEnd(Math.ceil(encoded.length / 4) * 4, "=");
}

/** Ignores line breaks. @throws FunctionError */
export function decodeBase64(text: string, alphabet: Alphabet = "base64"): string {
  const letters = text.replace(/[\r\n]/g, "");
  if (BASE64[alphabet].test(letters)) return ofBuffer(Buffer.from(letters, alphabet));
  throw new FunctionError(
    `illegal base64 data at input byte ${firstFault(text, alphabet)}`,
    "illegal base64 data",
  );
}

/** The position of the first error. For an incomplete group of four it is the start of the group. */
function firstFault(text: string, alphabet: Alphabet): number {
  const end = (alphabet === "base64" ? /^[A-Za-z\d+/\r\n]*/ : /^[\w\r\n-]*/).exec(text)?.[0].length ?? 0;
  const inGroup = text.slice(0, end).replace(/[\r\n]/g, "").length % 4;
  if (end === text.length) return end - inGroup;
  if (text.charAt(end) !== "=" || inGroup < 2) return end;
  const padding = /^=[\r\n]*/.exec(text.slice(end))?.[0].length ?? 1;
  const next = end + padding;
  if (inGroup === 3) return next;
  if (next === text.length) return next;
  return text.charAt(next) === "=" ? next + 1 : next - 1;
}

/** An empty separator splits between all characters. */
export function splitText(text: string, separator: string): string[] {
  if (separator !== "") return splitAtText(text, separator);
  return Array.from(fromBytes(text), toBytes);
}

export const trimPrefix = define(["string", "string"], (prefix, text) =>
  text.startsWith(prefix) ? text.slice(prefix.length) : text,
);

export const trimSuffix = define(["string", "string"], (suffix, text) =>
  text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text,
);

/** Removes the characters of the set from both ends. */
export function trimSet(text: string, set: string): string {
  const characters = new Set(splitText(set, ""));
  const parts = splitText(text, "");
  const start = parts.findIndex((character) => !characters.has(character));
  if (start < 0) return "";
  return parts.slice(start, parts.findLastIndex((character) => !characters.has(character)) + 1).join("");
}

/** An empty string matches before every character and at the end. */
export function replaceText(text: string, from: string, to: string): string {
  return from === ""
    ? to + joinTexts([...splitText(text, ""), ""], to)
    : joinTexts(splitAtText(text, from), to);
}

export const TEXT_FUNCTIONS: Functions = {
  base64Decode: define(["string"], (text) => prefixed("base64Decode", () => decodeBase64(text))),
  base64Encode: define(["string"], (text) => encodeBase64(text)),
  base64URLDecode: define(["string"], (text) =>
    prefixed("base64URLDecode", () => decodeBase64(text, "base64url")),
  ),
  base64URLEncode: define(["string"], (text) => encodeBase64(text, "base64url")),
  hmacSHA256Hex: define(["string", "string"], (message, key) =>
    hex(hmacOf("sha2-256", toBuffer(key), toBuffer(message))),
  ),
  indent: define(["int", "string"], (spaces, text) => {
    if (spaces < 0n) throw new SafeError("indent value must be a positive integer");
    const margin = repeatText(" ", Number(spaces));
    checkSize(margin.length * text.split("\n").length);
    return text.replace(/(^|\n)(?=[^\n])/g, `$1${margin}`);
  }),
  join: define(["string", "strings"], (separator, list) => joinTexts(list.items as string[], separator)),
  md5sum: define(["string"], (text) => hex(md5Of(toBuffer(text)))),
  regexMatch: define(["string", "string"], (pattern, text) => new RegularExpression(pattern).matches(text)),
  regexReplaceAll: define(["string", "string", "string"], (pattern, replacement, text) =>
    new RegularExpression(pattern).replaceAll(text, replacement),
  ),
  replaceAll: define(["string", "string", "string"], (from, to, text) => replaceText(text, from, to)),
  sha256Hex: define(["string"], (text) => hex(digestOf("sha2-256", toBuffer(text)))),
  split: define(["string", "string"], (separator, text) => {
    const trimmed = trimSpace(text);
    return textList(trimmed === "" ? [] : splitText(trimmed, separator));
  }),
  splitToMap: define(["string", "string", "string"], (separator, sign, text) => {
    const trimmed = trimSpace(text);
    const parts = trimmed === "" ? [] : splitText(trimmed, separator);
    const pairs = parts.map((part) => [part, indexOfText(part, sign)] as const).filter(([, at]) => at >= 0);
    return textDict(pairs.map(([part, at]) => [part.slice(0, at), part.slice(at + sign.length)] as const));
  }),
  toLower: define(["string"], toLower),
  toTitle: define(["string"], titleOfWords),
  toUpper: define(["string"], toUpper),
  trim: define(["string", "string"], (set, text) => trimSet(text, set)),
  trimPrefix,
  trimSpace: define(["string"], trimSpace),
  trimSuffix,
};

/** consul-template repeats the function's name in its errors. */
export function prefixed<T>(name: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof FunctionError)) throw error;
    throw new FunctionError(`${name}: ${error.message}`, error.safeReason && `${name}: ${error.safeReason}`);
  }
}

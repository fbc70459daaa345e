// sprig's string functions (https://masterminds.github.io/sprig/strings.html).
import { containsText } from "#lib/base/text-search.ts";
import { FunctionError } from "../../function-error.ts";
import { printf } from "../../print/printf.ts";
import { printValue } from "../../print/values.ts";
import { toBytes } from "../../text/byte-text.ts";
import { toLower, toUpper, trimSpace } from "../../text/letters.ts";
import { quote } from "../../text/quoted.ts";
import { joinTexts, repeatText } from "../../text/size.ts";
import { compareTexts } from "../../values/order.ts";
import { List, textDict, textList, type Value } from "../../values/value.ts";
import { define, defineOpen, type Functions } from "../define.ts";
import { replaceText, splitText, trimPrefix, trimSet, trimSuffix } from "../texts.ts";
import { stringOf, stringsOf } from "./text-of-value.ts";
import { joinWords, pascalCase, swapCase, titleWords, untitle } from "./words.ts";

const WHITE_SPACE = /[\t\n\v\f\r \x85\xa0]+/;
const ELLIPSIS = "...";

const isSomething = (value: Value): boolean => value !== null && value !== undefined;

/** sprig treats each byte as a letter here, which breaks non-ASCII text. The output must be the same. */
const bytesAsLetters = toBytes;

function truncate(length: number, text: string): string {
  if (length < 0) return text.length + length > 0 ? text.slice(text.length + length) : text;
  return text.slice(0, length);
}

const outOfRange = (bounds: string): FunctionError =>
  new FunctionError(`runtime error: slice bounds out of range ${bounds}`, "slice bounds out of range");

function substring(start: number, end: number, text: string): string {
  const isOpen = end < 0 || end > text.length;
  if (start < 0 && isOpen) throw outOfRange(end < 0 ? `[:${end}]` : `[:${end}] with length ${text.length}`);
  const last = isOpen ? text.length : end;
  if (start > last) throw outOfRange(`[${start}:${last}]`);
  return text.slice(Math.max(start, 0), last);
}

function abbreviate(text: string, offset: number, width: number): string {
  if (text.length <= width) return text;
  const start = Math.min(offset, text.length - (width - 3));
  if (start <= 4) return text.slice(0, width - 3) + ELLIPSIS;
  if (width < 7) return "";
  if (start + width - 3 < text.length) return ELLIPSIS + abbreviate(text.slice(start), 0, width - 3);
  return ELLIPSIS + text.slice(text.length - (width - 3));
}

/** Breaks lines at spaces; without `cutsWords` a long word stays on one line. */
function wrap(
  text: string,
  width: number,
  { lineEnd, cutsWords }: { lineEnd: string; cutsWords: boolean },
): string {
  const most = Math.max(width, 1);
  const lines: string[] = [];
  let at = 0;
  while (text.length - at > most) {
    if (text.charAt(at) === " ") {
      at++;
      continue;
    }
    let space = text.lastIndexOf(" ", at + most);
    if (space < at && cutsWords) {
      lines.push(text.slice(at, at + most));
      at += most;
      continue;
    }
    if (space < at) space = text.indexOf(" ", at + most);
    if (space < 0) break;
    lines.push(text.slice(at, space));
    at = space + 1;
  }
  return joinTexts([...lines, text.slice(at)], lineEnd || "\n");
}

function indent(spaces: number, text: string): string {
  const margin = repeatText(" ", spaces);
  return margin + replaceText(text, "\n", `\n${margin}`);
}

function numbered(parts: readonly string[]): Value {
  return textDict(parts.map((part, index) => [`_${index}`, part]));
}

function splitIn(text: string, separator: string, most: number): string[] {
  if (most === 0) return [];
  const parts = splitText(text, separator);
  if (most < 0 || parts.length <= most) return parts;
  return [...parts.slice(0, most - 1), parts.slice(most - 1).join(separator)];
}

const CASES: Functions = {
  upper: define(["string"], toUpper),
  lower: define(["string"], toLower),
  title: define(["string"], titleWords),
  untitle: define(["string"], untitle),
  swapcase: define(["string"], swapCase),
  snakecase: define(["string"], (text) => joinWords(text, "_")),
  kebabcase: define(["string"], (text) => joinWords(text, "-")),
  camelcase: define(["string"], pascalCase),
};

const PARTS: Functions = {
  trim: define(["string"], trimSpace),
  trimAll: define(["string", "string"], (set, text) => trimSet(text, set)),
  trimall: define(["string", "string"], (set, text) => trimSet(text, set)),
  trimPrefix,
  trimSuffix,
  trunc: define(["int", "string"], (length, text) => truncate(Number(length), text)),
  substr: define(["int", "int", "string"], (start, end, text) => substring(Number(start), Number(end), text)),
  abbrev: define(["int", "string"], (width, text) =>
    width < 4n ? text : abbreviate(text, 0, Number(width)),
  ),
  abbrevboth: define(["int", "int", "string"], (left, width, text) =>
    width < 4n || (left > 0n && width < 7n) ? text : abbreviate(text, Number(left), Number(width)),
  ),
  initials: define(["string"], (text) =>
    text
      .split(WHITE_SPACE)
      .map((word) => Buffer.from(word.slice(0, 1)).toString("latin1"))
      .join(""),
  ),
  nospace: define(["string"], (text) =>
    WHITE_SPACE.test(text) ? bytesAsLetters(text.split(WHITE_SPACE).join("")) : text,
  ),
  contains: define(["string", "string"], (part, text) => containsText(text, part)),
  hasPrefix: define(["string", "string"], (prefix, text) => text.startsWith(prefix)),
  hasSuffix: define(["string", "string"], (suffix, text) => text.endsWith(suffix)),
  split: define(["string", "string"], (separator, text) => numbered(splitText(text, separator))),
  splitn: define(["string", "int", "string"], (separator, most, text) =>
    numbered(splitIn(text, separator, Number(most))),
  ),
  splitList: define(["string", "string"], (separator, text) => textList(splitText(text, separator))),
};

export const SPRIG_TEXTS: Functions = {
  ...CASES,
  ...PARTS,
  hello: define([], () => "Hello!"),
  repeat: define(["int", "string"], (count, text) => repeatText(text, Number(count))),
  wrap: define(["int", "string"], (width, text) =>
    wrap(text, Number(width), { lineEnd: "\n", cutsWords: false }),
  ),
  wrapWith: define(["int", "string", "string"], (width, lineEnd, text) =>
    wrap(text, Number(width), { lineEnd, cutsWords: true }),
  ),
  quote: defineOpen([], "any", (...values) =>
    values
      .filter(isSomething)
      .map((value) => quote(stringOf(value)))
      .join(" "),
  ),
  squote: defineOpen([], "any", (...values) =>
    values
      .filter(isSomething)
      .map((value) => `'${printValue(value, "v", {})}'`)
      .join(" "),
  ),
  cat: defineOpen([], "any", (...values) => {
    const shown = values.filter(isSomething);
    return printf(shown.map(() => "%v").join(" "), shown);
  }),
  indent: define(["int", "string"], (spaces, text) => indent(Number(spaces), text)),
  nindent: define(["int", "string"], (spaces, text) => `\n${indent(Number(spaces), text)}`),
  replace: define(["string", "string", "string"], (from, to, text) => replaceText(text, from, to)),
  plural: define(["string", "string", "int"], (one, many, count) => (count === 1n ? one : many)),
  toString: define(["any"], stringOf),
  toStrings: define(["any"], (value) => textList(stringsOf(value))),
  join: define(["string", "any"], (separator, value) => joinTexts(stringsOf(value), separator)),
  sortAlpha: define(["any"], (value) =>
    textList(value instanceof List ? stringsOf(value).sort(compareTexts) : [stringOf(value)]),
  ),
};

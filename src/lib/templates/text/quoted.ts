// Quotes and unquotes strings like Go (The Go Programming Language Specification, "String literals").
import { ofCode, type Rune, runeAt, runesOf } from "./byte-text.ts";
import { isPrintable } from "./letters.ts";

const ESCAPES: Readonly<Record<string, string>> = {
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
  "\\": "\\\\",
};
const ESCAPED = new Map(
  Object.entries(ESCAPES).map(([character, escaped]) => [escaped.charAt(1), character]),
);
/** Digits after `\x`, `\u` and `\U`. */
const HEX_DIGITS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 };

/** @param onlyAscii escapes every other character */
export function quote(bytes: string, onlyAscii = false): string {
  return quoteWith(bytes, '"', onlyAscii);
}

export function quoteRune(code: number, onlyAscii = false): string {
  return quoteWith(ofCode(code), "'", onlyAscii);
}

function quoteWith(bytes: string, mark: string, onlyAscii: boolean): string {
  let quoted = mark;
  let at = 0;
  for (const rune of runesOf(bytes)) {
    const character = bytes.slice(at, at + rune.bytes);
    at += rune.bytes;
    if (character === mark) quoted += `\\${mark}`;
    else if (isInvalid(rune)) quoted += `\\x${hex(character.charCodeAt(0), 2)}`;
    else if (ESCAPES[character] !== undefined) quoted += ESCAPES[character];
    else if (isPrintable(rune.code) && (rune.code < 0x80 || !onlyAscii)) quoted += character;
    else quoted += escapeCode(rune.code);
  }
  return quoted + mark;
}

const isInvalid = (rune: Rune): boolean => rune.code === 0xfffd && rune.bytes === 1;
const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, "0");

function escapeCode(code: number): string {
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`;
  return code < 0x10000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`;
}

/** The value of a quoted literal; undefined if it is invalid. */
export function unquote(literal: string): string | undefined {
  const mark = literal.charAt(0);
  if (mark === "`") return literal.slice(1, -1).replaceAll("\r", "");
  let text = "";
  for (let at = 1; at < literal.length - 1;) {
    const character = readCharacter(literal, at, mark);
    if (character === undefined) return undefined;
    text += character.text;
    at = character.end;
  }
  return text;
}

/** The code point of a character literal; "malformed" if it contains several characters. */
export function unquoteRune(literal: string): number | "malformed" | undefined {
  const character = readCharacter(literal, 1, "'");
  if (character === undefined) return undefined;
  return character.end === literal.length - 1 ? character.code : "malformed";
}

interface Character {
  code: number;
  text: string;
  end: number;
}

function readCharacter(literal: string, at: number, mark: string): Character | undefined {
  const character = literal.charAt(at);
  if (character === mark || character === "\n") return undefined;
  if (character !== "\\") {
    const { code, bytes } = runeAt(literal, at);
    return { code, text: literal.slice(at, at + bytes), end: at + bytes };
  }
  const sign = literal.charAt(at + 1);
  const digits = HEX_DIGITS[sign];
  if (digits !== undefined) return readHex(literal, at + 2, digits);
  if (sign >= "0" && sign <= "7") return readOctal(literal, at + 1);
  const text = sign === mark ? mark : ESCAPED.get(sign);
  return text === undefined ? undefined : { code: text.charCodeAt(0), text, end: at + 2 };
}

function readHex(literal: string, start: number, digits: number): Character | undefined {
  const end = start + digits;
  const text = literal.slice(start, end);
  if (text.length !== digits || !/^[\da-fA-F]+$/.test(text)) return undefined;
  const code = Number.parseInt(text, 16);
  if (digits === 2) return { code, text: String.fromCharCode(code), end };
  if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) return undefined;
  return { code, text: ofCode(code), end };
}

function readOctal(literal: string, start: number): Character | undefined {
  const text = literal.slice(start, start + 3);
  const code = Number.parseInt(text, 8);
  if (!/^[0-7]{3}$/.test(text) || code > 255) return undefined;
  return { code, text: String.fromCharCode(code), end: start + 3 };
}

// Letters and their cases by Unicode's simple mappings, one character for one, as in Go's `unicode`.
// Expressions with Unicode classes are inside functions, since creating them would delay every agent's start.
import { fromBytes, mapRunes, toBytes } from "./byte-text.ts";

/** Characters within a word: MidLetter, MidNumLet and Single_Quote of UAX #29. */
const WITHIN_WORDS =
  /^['.:\u00b7\u0387\u055f\u05f4\u2018\u2019\u2024\u2027\ufe13\ufe52\ufe55\uff07\uff0e\uff1a]$/;
const TITLE_CASE: Readonly<Record<string, string>> = {
  Ǆ: "ǅ",
  ǆ: "ǅ",
  Ǉ: "ǈ",
  ǉ: "ǈ",
  Ǌ: "ǋ",
  ǌ: "ǋ",
  Ǳ: "ǲ",
  ǳ: "ǲ",
};
/** Go's `unicode.IsSpace`, for use in a class of a regular expression. */
export const SPACES = "\t\n\v\f\r \u0085\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000";
/** Without the lookbehind, a run of inner spaces takes quadratic time. */
const OUTER_SPACES = new RegExp(`^[${SPACES}]+|(?<![${SPACES}])[${SPACES}]+$`, "g");
const SPACE = new RegExp(`^[${SPACES}]$`);

export const isPrintable = (code: number): boolean =>
  code < 0x7f ? code >= 0x20 : /^[ \p{L}\p{M}\p{N}\p{P}\p{S}]$/u.test(String.fromCodePoint(code));
export const isLetter = (code: number): boolean =>
  (code < 0x80 ? /^[A-Za-z]$/ : /^\p{L}$/u).test(String.fromCodePoint(code));
export const isDigit = (code: number): boolean =>
  (code < 0x80 ? /^\d$/ : /^\p{Nd}$/u).test(String.fromCodePoint(code));
export const isSpace = (character: string): boolean => SPACE.test(character);

export function upperCase(character: string): string {
  const upper = character.toUpperCase();
  if (upper.length <= character.length) return upper;
  // Greek letters with iota subscript have a single capital letter, but JavaScript returns two letters.
  const code = character.codePointAt(0) ?? 0;
  if (code >= 0x1f80 && code <= 0x1faf && (code & 8) === 0) return String.fromCodePoint(code + 8);
  return [0x1fb3, 0x1fc3, 0x1ff3].includes(code) ? String.fromCodePoint(code + 9) : character;
}

export function lowerCase(character: string): string {
  return String.fromCodePoint(character.toLowerCase().codePointAt(0) ?? 0);
}

export const titleCase = (character: string): string => TITLE_CASE[character] ?? upperCase(character);

export const toUpper = (bytes: string): string => mapRunes(bytes, upperCase);
export const toLower = (bytes: string): string => mapRunes(bytes, lowerCase);

export function trimSpace(bytes: string): string {
  return toBytes(fromBytes(bytes).replace(OUTER_SPACES, ""));
}

/** The first cased letter of each word in title case, the others as they are; words as in UAX #29. */
export function titleOfWords(bytes: string): string {
  let isWithinWord = false;
  let wasSign = false;
  return mapRunes(bytes, (character) => {
    const isSign = WITHIN_WORDS.test(character);
    if (wasSign && isSign) isWithinWord = false;
    wasSign = isSign;
    const isCased = /^[\p{Lowercase}\p{Uppercase}\p{Lt}]$/u.test(character);
    if (isSign || (/^[\p{L}\p{M}\p{N}\p{Pc}\p{Cf}]$/u.test(character) && !isCased)) return character;
    const beginsWord = !isWithinWord;
    isWithinWord = isCased;
    return beginsWord && isWithinWord ? titleOfLetter(character) : character;
  });
}

function titleOfLetter(letter: string): string {
  const upper = letter.toUpperCase();
  const isOneLetter = upper.length <= letter.length;
  return isOneLetter ? titleCase(letter) : upper.replace(/(?<=\p{Lu})./gu, (rest) => rest.toLowerCase());
}

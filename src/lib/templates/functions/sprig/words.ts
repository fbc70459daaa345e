// snake_case, kebab-case and CamelCase, with the same word boundaries as sprig's library.
import { fromBytes, mapRunes, toBytes } from "../../text/byte-text.ts";
import { isSpace, lowerCase, SPACES, titleCase, upperCase } from "../../text/letters.ts";

type WordType = "number" | "upper" | "lower" | "connector" | "punctuation" | "other";
interface Word {
  type: WordType;
  text: string;
}

// Letters of scripts without case and spaces count as other characters.
const LETTER =
  "(?:(?![\\p{Lu}\\p{Script=Han}\\p{Script=Hiragana}\\p{Script=Katakana}\\p{Script=Hangul}])\\p{L})";
const PATTERNS: readonly (readonly [WordType, string])[] = [
  ["connector", `[${SPACES}_-]+`],
  ["punctuation", "\\p{P}+"],
  ["upper", `\\p{Lu}+(?=\\p{Lu}${LETTER})|\\p{Lu}{2,}|\\p{Lu}${LETTER}*`],
  ["lower", `${LETTER}+`],
  ["number", "\\p{N}+"],
  ["other", `(?:(?![${SPACES}_-]|\\p{Lu}|${LETTER}|\\p{N}|\\p{P}).)+`],
];
/** Not compiled here: its Unicode classes would delay the start of every agent. */
const WORD = PATTERNS.map(([, pattern]) => `(${pattern})`).join("|");

function wordsOf(text: string): Word[] {
  return Array.from(text.matchAll(new RegExp(WORD, "gsu")), ([word, ...groups]) => ({
    type: PATTERNS[groups.findIndex((group) => group !== undefined)]?.[0] ?? "other",
    text: word,
  }));
}

const separates = (word: Word | undefined): boolean =>
  word !== undefined && word.type !== "connector" && word.type !== "punctuation";

/** Digits stay with the letters after them: `http2Server` becomes `http_2_server`, `a1b` becomes `a_1b`. */
export function joinWords(bytes: string, connector: "_" | "-"): string {
  const words = wordsOf(fromBytes(bytes));
  let joined = "";
  for (let at = 0; at < words.length; at++) {
    const group = groupAt(words, at);
    const text = group.map(({ type, text }) =>
      type === "upper" ? Array.from(text, lowerCase).join("") : text,
    );
    const isConnected = words[at]?.type === "connector";
    const begins = group.length > 1 && words[at]?.type !== "number" && group.at(2) !== undefined;
    if (isConnected) joined += connector.repeat([...text.join("")].length);
    else joined += begins ? `${text[0]}${connector}${text.slice(1).join("")}` : text.join("");
    at += group.length - 1;
    if (separates(words[at]) && separates(words[at + 1])) joined += connector;
  }
  return toBytes(joined);
}

/** A word and the numbers and lower-case letters that belong to it. */
function groupAt(words: readonly Word[], start: number): Word[] {
  const [first, second, third] = words.slice(start, start + 3);
  if (first === undefined || !separates(first)) return words.slice(start, start + 1);
  const isNumbered = first.type !== "number" && second?.type === "number";
  if (isNumbered && third?.type !== "lower") return words.slice(start, start + 2);
  if (first.type !== "number" && !isNumbered) return [first];
  let end = start + 1;
  while (words[end]?.type === "lower" || words[end]?.type === "number") end++;
  return words.slice(start, end);
}

const isConnector = (character: string): boolean => /[_-]/.test(character) || isSpace(character);
const isUpper = (character: string): boolean => /^\p{Lu}$/u.test(character);

export function pascalCase(bytes: string): string {
  const characters = [...fromBytes(bytes)];
  const start = characters.findIndex((character) => !isConnector(character));
  // Without letters, the last character is doubled, as in the original.
  if (start < 0) return bytes + toBytes(characters.at(-1) ?? "");
  let text = characters.slice(0, start).join("");
  let previous = upperCase(characters[start] ?? "");
  let wasUpper = isUpper(characters[start] ?? "");
  for (const character of characters.slice(start + 1)) {
    let current = character;
    if (isConnector(character) && isConnector(previous)) text += previous;
    else if (isConnector(previous)) {
      wasUpper = isUpper(character);
      current = upperCase(character);
    } else {
      if (wasUpper && isUpper(character)) current = lowerCase(character);
      else wasUpper = false;
      text += previous;
    }
    previous = current;
  }
  return toBytes(text + previous);
}

/** Swaps upper and lower case; a lower-case letter after a space gets title case. */
export function swapCase(bytes: string): string {
  let isAfterSpace = true;
  return mapRunes(bytes, (character) => {
    const wasAfterSpace = isAfterSpace;
    isAfterSpace = /^[\p{Lu}\p{Lt}\p{Ll}]$/u.test(character) ? false : isSpace(character);
    if (/^[\p{Lu}\p{Lt}]$/u.test(character)) return lowerCase(character);
    if (!/^\p{Ll}$/u.test(character)) return character;
    return wasAfterSpace ? titleCase(character) : upperCase(character);
  });
}

/** Title-cases the first letter of each word. A word begins after all but letters, digits and `_`. */
export function titleWords(bytes: string): string {
  let previous = " ";
  return mapRunes(bytes, (character) => {
    const begins = isSeparator(previous);
    previous = character;
    return begins ? titleCase(character) : character;
  });
}

function isSeparator(character: string): boolean {
  if (/^[\p{L}\p{Nd}_]$/u.test(character)) return false;
  return character < "\x80" || isSpace(character);
}

export function untitle(bytes: string): string {
  let isFirst = true;
  return mapRunes(bytes, (character) => {
    if (isSpace(character)) {
      isFirst = true;
      return character;
    }
    const begins = isFirst;
    isFirst = false;
    return begins ? lowerCase(character) : character;
  });
}

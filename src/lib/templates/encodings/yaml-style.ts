// Which of YAML's styles a string can be written in, by libyaml's rules, which go-yaml v2 follows.

export type YamlStyle = "plain" | "single" | "double" | "literal";

// Line breaks of YAML 1.1.
const BREAKS = "\\r\\n\\u0085\\u2028\\u2029";
const BREAK = new RegExp(`[${BREAKS}]`);
const LINE_START = new RegExp(`(?<=[${BREAKS}])`);
const OUTER_SPACE = new RegExp(`^[ ${BREAKS}]|[ ${BREAKS}]$`);
const BREAK_THEN_SPACE = new RegExp(`[${BREAKS}] `);
const SPACE_THEN_BREAK = new RegExp(` [${BREAKS}]`);
/** Includes characters outside the BMP, which are escaped. */
const UNPRINTABLE = /[^\n -~\u00a0-\ud7ff\ue000-\ufffd]|\ufeff/;
/** Indicators that have a meaning at their position. */
const INDICATOR = new RegExp(
  `^(?:---|\\.\\.\\.|[#,\\[\\]{}&*!|>'"%@\`])|^[?-](?=[ \\t]|$)|:(?=[ \\t]|$)|(?<=[ \\t${BREAKS}\\0])#`,
);

export const hasBreak = (text: string): boolean => BREAK.test(text);
/** Lines with their line breaks. */
export const linesOf = (text: string): string[] => text.split(LINE_START);
export const isUnprintable = (character: string): boolean => UNPRINTABLE.test(character);

/** @param wanted is used if the text allows it */
export function chooseStyle(text: string, wanted: YamlStyle, isKey: boolean): YamlStyle {
  const hasBreaks = BREAK.test(text);
  if (isKey && hasBreaks) return "double";
  const isInvalid = SPACE_THEN_BREAK.test(text) || UNPRINTABLE.test(text);
  if (wanted === "literal")
    return isKey || isInvalid || text.endsWith(" ") || text === "" ? "double" : "literal";
  if (wanted === "double") return "double";
  const allowsSingle = !isInvalid && !BREAK_THEN_SPACE.test(text);
  const allowsPlain = allowsSingle && !hasBreaks && !OUTER_SPACE.test(text) && !INDICATOR.test(text);
  if (allowsPlain && !(isKey && text === "")) return "plain";
  return allowsSingle ? "single" : "double";
}

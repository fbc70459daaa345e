// Checks the length of a string before a function creates it.
import { SafeError } from "../function-error.ts";

/** Maximum length of a string. Configuration files have some kilobytes. */
export const MAX_TEXT_BYTES = 16 * 1024 * 1024;

/** @throws FunctionError */
export function checkSize(bytes: number): void {
  if (bytes > MAX_TEXT_BYTES) throw new SafeError(`a string would be longer than ${MAX_TEXT_BYTES} bytes`);
}

export function repeatText(text: string, count: number): string {
  if (count < 0) throw new SafeError("strings: negative Repeat count");
  checkSize(text.length * count);
  return text.repeat(count);
}

export function joinTexts(texts: readonly string[], separator: string): string {
  checkSize(texts.reduce((sum, text) => sum + text.length + separator.length, 0));
  return texts.join(separator);
}

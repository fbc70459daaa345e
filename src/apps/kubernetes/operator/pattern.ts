// Regular expressions in resources, in Go's syntax. Matching takes linear time, since any namespace's users
// may write them.
import { fromBytes, toBytes } from "#lib/templates/text/byte-text.ts";
import { PatternLimitError, RegularExpression } from "#lib/templates/text/regular-expression.ts";
import { Rejection } from "./rejection.ts";

/** @throws Rejection if the pattern is not valid */
export function matchesPattern(pattern: string, text: string): boolean {
  return withPattern(pattern, (expression) => expression.matches(toBytes(text)));
}

/** @param target with groups as `$1` or `${name}`. @throws Rejection if the pattern is not valid */
export function replacePattern(text: string, pattern: string, target: string): string {
  return fromBytes(
    withPattern(pattern, (expression) => expression.replaceAll(toBytes(text), toBytes(target))),
  );
}

function withPattern<T>(pattern: string, use: (expression: RegularExpression) => T): T {
  try {
    return use(new RegularExpression(toBytes(pattern)));
  } catch (error) {
    if (error instanceof PatternLimitError)
      throw new Rejection("InvalidSpec", `the pattern ${error.message}`);
    throw new Rejection("InvalidSpec", `"${pattern}" is not a valid regular expression`);
  }
}

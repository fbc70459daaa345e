// Identity templates in role settings, such as `{{identity.entity.name}}.example.org`.
import type { Caller } from "#sdk/logical/request.ts";

/** Also matches an unclosed template: retrying at each of its braces would take quadratic time. */
const TEMPLATE = /\{\{(.*?)(\}\}|$)/gm;

/**
 * Fills in the caller's values. `undefined`: one is missing or not allowed.
 * @param isAllowed users can choose some identity values, and could inject patterns
 */
export function filledTemplate(
  text: string,
  caller: Pick<Caller, "identityValue"> | undefined,
  isAllowed: (value: string) => boolean = () => true,
): string | undefined {
  let isWhole = true;
  const result = text.replace(TEMPLATE, (match, expression: string, closing: string) => {
    if (closing === "") return match;
    const value = caller?.identityValue(expression.trim()) ?? "";
    if (value === "" || !isAllowed(value)) isWhole = false;
    return value;
  });
  return isWhole ? result : undefined;
}

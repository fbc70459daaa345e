// Identity templates in role settings, such as `{{identity.entity.name}}.example.org`.
import type { Caller } from "#sdk/logical/request.ts";

const TEMPLATE = /\{\{(.*?)\}\}/g;

/**
 * Fills in the caller's values. `undefined`: one is missing or not allowed.
 * @param isAllowed users can choose some identity values, and could inject patterns
 */
export function filledTemplate(
  text: string,
  caller: Caller | undefined,
  isAllowed: (value: string) => boolean = () => true,
): string | undefined {
  let isWhole = true;
  const result = text.replace(TEMPLATE, (_, expression: string) => {
    const value = caller?.identityValue(expression.trim()) ?? "";
    if (value === "" || !isAllowed(value)) isWhole = false;
    return value;
  });
  return isWhole ? result : undefined;
}

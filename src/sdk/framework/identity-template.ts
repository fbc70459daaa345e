// Templates of identities in the settings of roles, such as `{{identity.entity.name}}.example.org`.
import type { Caller } from "#sdk/logical/request.ts";

const TEMPLATE = /\{\{(.*?)\}\}/g;

/**
 * The text with the caller's values. `undefined`: one is lacking or not allowed.
 * @param isAllowed people may choose values of their identities, and could write patterns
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

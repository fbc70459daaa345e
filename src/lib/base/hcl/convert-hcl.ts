// Converts HCL values. As in Vault, a number may replace a string, and numbers and booleans may be quoted.
import { parseBoolean } from "../boolean-text.ts";
import { HclError, type HclList, type HclValue } from "./ast.ts";

/** @throws HclError of kind `value` */
export function toText(value: HclValue): string {
  if (value.kind === "string") return value.value;
  if (value.kind === "number") return value.text;
  throw unfit(value, "must be text in quotes");
}

/** Go's words for true and false, quoted or not. @returns `undefined` for any other value */
export function flagOf(value: HclValue): boolean | undefined {
  if (value.kind === "boolean") return value.value;
  return parseBoolean(value.kind === "string" ? value.value : value.kind === "number" ? value.text : "");
}

/** @throws HclError of kind `value` */
export function toFlag(value: HclValue): boolean {
  const flag = flagOf(value);
  if (flag === undefined) throw unfit(value, "must be true or false");
  return flag;
}

/** @throws HclError of kind `value` unless the value is an exact integer */
export function toInteger(value: HclValue): number {
  const number = value.kind === "number" ? value.value : value.kind === "string" ? decimal(value.value) : NaN;
  if (!Number.isInteger(number)) throw unfit(value, "must be a whole number");
  if (!Number.isSafeInteger(number)) throw unfit(value, "is out of range");
  return number;
}

/** @throws HclError of kind `value` */
export function toTexts(value: HclValue): readonly string[] {
  return toList(value).values.map(toText);
}

/** @throws HclError of kind `value` */
export function toList(value: HclValue): HclList {
  if (value.kind !== "list") throw unfit(value, "must be a list");
  return value;
}

export function unfit(value: HclValue, reason: string): HclError {
  return new HclError("value", value.position, reason);
}

function decimal(text: string): number {
  return /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
}

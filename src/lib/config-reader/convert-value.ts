// Converts HCL values to the types of settings: durations, sizes, enumerations, lists.
import { describeByteSizeFault, parseByteSize } from "#lib/base/byte-size.ts";
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toInteger, toText, toTexts, unfit } from "#lib/base/hcl/convert-hcl.ts";

export interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

export interface SettingBounds extends Bounds {
  /** 0 selects the default, as in Vault. */
  readonly isZeroUnset?: boolean;
  /** A larger value is lowered to `max` with a warning. Only for settings where less is stricter. */
  readonly isCapped?: boolean;
}

/** Templates often render an unset variable as an empty string, which Vault accepts. */
export function isEmpty(value: HclValue): boolean {
  return value.kind === "string" && value.value === "";
}

/** @throws HclError of kind `value` */
export function toDurationMs(value: HclValue): number {
  const duration = parseDurationMs(value.kind === "number" ? value.value : toText(value));
  if (typeof duration === "string") throw unfit(value, describeDurationFault(duration));
  return duration;
}

/** @throws HclError of kind `value` */
export function toByteSize(value: HclValue): number {
  const size = parseByteSize(value.kind === "number" ? value.value : toText(value));
  if (typeof size === "string") throw unfit(value, describeByteSizeFault(size));
  return size;
}

/** `0640` or `"0640"`. JSON has no octal numbers: there it is a string or a decimal number. */
export function toFileMode(value: HclValue): number {
  const isOctalText = value.kind === "string" && /^(0o)?[0-7]{1,4}$/.test(value.value);
  const mode = isOctalText ? Number.parseInt(value.value.replace("0o", ""), 8) : toInteger(value);
  if (mode < 0 || mode > 0o777) throw unfit(value, "must be a file mode such as 0640");
  return mode;
}

/** JSON has no octal numbers, so these appear in decimal. Read as octal, none of them is a useful mode. */
const USUAL_MODES: ReadonlySet<number> = new Set([
  0o220, 0o222, 0o400, 0o606, 0o622, 0o640, 0o644, 0o660, 0o662, 0o664, 0o710, 0o711, 0o744, 0o770, 0o771,
  0o776, 0o777,
]);

/**
 * Vault reads a socket's mode as octal even without quotes or a leading zero. A usual mode in decimal, such
 * as 432 for 0660, keeps that meaning. @throws HclError of kind `value`
 */
export function toSocketMode(value: HclValue): number | undefined {
  if (isEmpty(value)) return undefined;
  const isOctal = value.kind === "number" && !USUAL_MODES.has(value.value) && /^[0-7]{3}$/.test(value.text);
  return isOctal ? Number.parseInt(value.text, 8) : toFileMode(value);
}

/** Accepts a list or a comma-separated string. @throws HclError of kind `value` */
export function toWords(value: HclValue): readonly string[] {
  const words = value.kind === "list" ? toTexts(value) : toText(value).split(",");
  return words.map((word) => word.trim()).filter((word) => word !== "");
}

/** @throws HclError of kind `value` */
export function toBoundedInteger(value: HclValue, bounds: Bounds): number {
  return withinBounds(value, toInteger(value), bounds);
}

/** @param show formats a bound for the error. @throws HclError of kind `value` */
export function withinBounds(
  value: HclValue,
  number: number,
  { min, max }: Bounds,
  show: (bound: number) => string = String,
): number {
  const tooSmall = min !== undefined && number < min;
  const tooLarge = max !== undefined && number > max;
  if (!tooSmall && !tooLarge) return number;
  if (min === undefined) throw unfit(value, `must be at most ${show(max ?? number)}`);
  throw unfit(
    value,
    max === undefined ? `must be at least ${show(min)}` : `must be between ${show(min)} and ${show(max)}`,
  );
}

/** One of `words`, in upper or lower case. @throws HclError of kind `value` */
export function toWordOf<Word extends string>(value: HclValue, words: readonly Word[]): Word {
  const text = toText(value).toLowerCase();
  const found = words.find((word) => word === text);
  if (found === undefined) throw unfit(value, `must be ${alternatives(words)}`);
  return found;
}

function alternatives(words: readonly string[]): string {
  const quoted = words.map((word) => JSON.stringify(word));
  const last = quoted.pop() ?? "";
  return quoted.length === 0 ? last : `${quoted.join(", ")} or ${last}`;
}

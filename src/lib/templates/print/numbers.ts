// Formats numbers and characters for `printf` (https://pkg.go.dev/fmt); undefined for unsupported verbs.
import { ofCode } from "../text/byte-text.ts";
import { type FloatForm, formatFloat } from "../text/float-text.ts";
import { isPrintable } from "../text/letters.ts";
import { quoteRune } from "../text/quoted.ts";
import { type Flags, pad } from "./flags.ts";

const BASES: Readonly<Record<string, number>> = { v: 10, d: 10, b: 2, o: 8, O: 8, x: 16, X: 16 };
const MAX_CODE = 0x10ffffn;

export function printInteger(
  value: bigint,
  verb: string,
  flags: Flags,
  isUnsigned = false,
): string | undefined {
  if (verb === "v" && flags.sharpV && isUnsigned) return digitsOf(value, "x", { ...flags, sharp: true });
  if (BASES[verb] !== undefined) return digitsOf(value, verb, flags);
  const code = value >= 0n && value <= MAX_CODE ? Number(value) : 0xfffd;
  if (verb === "c") return pad(ofCode(code), flags);
  if (verb === "q") return pad(quoteRune(code, flags.plus), flags);
  return verb === "U" ? codePoint(BigInt.asUintN(64, value), flags) : undefined;
}

function digitsOf(value: bigint, verb: string, flags: Flags): string {
  const isNegative = value < 0n;
  if (flags.precision === 0 && value === 0n) return pad("", { ...flags, zero: false });
  const base = BASES[verb] ?? 10;
  const plain = (isNegative ? -value : value).toString(base);
  const digits = (verb === "X" ? plain.toUpperCase() : plain).padStart(leastDigits(isNegative, flags), "0");
  const sign = isNegative ? "-" : flags.plus ? "+" : flags.space ? " " : "";
  return pad(sign + basePrefix(digits, verb, flags) + digits, { ...flags, zero: false });
}

function leastDigits(isNegative: boolean, flags: Flags): number {
  if (flags.precision !== undefined) return flags.precision;
  if (!flags.zero || flags.minus || flags.width === undefined) return 0;
  return flags.width - (isNegative || flags.plus || flags.space ? 1 : 0);
}

function basePrefix(digits: string, verb: string, flags: Flags): string {
  if (verb === "O") return flags.sharp && !digits.startsWith("0") ? "0o0" : "0o";
  if (!flags.sharp) return "";
  if (verb === "o") return digits.startsWith("0") ? "" : "0";
  return { b: "0b", x: "0x", X: "0X" }[verb] ?? "";
}

function codePoint(value: bigint, flags: Flags): string {
  const digits = value
    .toString(16)
    .toUpperCase()
    .padStart(Math.max(flags.precision ?? 4, 4), "0");
  const shows = flags.sharp && value <= MAX_CODE && isPrintable(Number(value));
  return pad(`U+${digits}${shows ? ` '${ofCode(Number(value))}'` : ""}`, { ...flags, zero: false });
}

const FLOAT_FORMS: Readonly<Record<string, { form: FloatForm; precision?: number }>> = {
  v: { form: "g" },
  g: { form: "g" },
  G: { form: "G" },
  b: { form: "b" },
  x: { form: "x" },
  X: { form: "X" },
  f: { form: "f", precision: 6 },
  F: { form: "f", precision: 6 },
  e: { form: "e", precision: 6 },
  E: { form: "E", precision: 6 },
};

export function printFloat(value: number, verb: string, flags: Flags): string | undefined {
  const { form, precision } = FLOAT_FORMS[verb] ?? {};
  if (form === undefined) return undefined;
  const digits = flags.precision ?? precision;
  const text = formatFloat(value, form, digits);
  const isNegative = text.startsWith("-");
  const magnitude = text.replace(/^[+-]/, "");
  const sign = isNegative ? "-" : flags.plus ? "+" : flags.space ? " " : "";
  if (!Number.isFinite(value)) {
    // Infinity always has a sign.
    return pad((sign || (Number.isNaN(value) ? "" : "+")) + magnitude, { ...flags, zero: false });
  }
  const shown = flags.sharp && form !== "b" ? withAllDigits(magnitude, form, digits) : magnitude;
  if (sign === "" || !flags.zero || flags.minus) return pad(sign + shown, flags);
  return sign + shown.padStart((flags.width ?? 0) - 1, "0");
}

/** The flag `#`: always a decimal point, and for %g trailing zeros. */
function withAllDigits(magnitude: string, form: FloatForm, precision: number | undefined): string {
  const isHex = form === "x" || form === "X";
  const [, number = "", exponent = ""] =
    (isHex ? /^(.*?)([pP].*)?$/ : /^(.*?)([eE].*)?$/).exec(magnitude) ?? [];
  const pointed = number.includes(".") ? number : `${number}.`;
  if (form !== "g" && form !== "G" && form !== "x") return pointed + exponent;
  const seen = number === "0" ? 1 : number.replace(".", "").replace(/^0+/, "").length;
  return pointed + "0".repeat(Math.max((precision ?? 6) - seen, 0)) + exponent;
}

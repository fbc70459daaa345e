// Parses numbers by the rules of Go's package `strconv`.

export type NumberFault = "invalid syntax" | "value out of range";

const PREFIXED = /^0([xXoObB])_?([\da-fA-F_]*)$/;
const BASES: Readonly<Record<string, { name: string; digits: RegExp }>> = {
  x: { name: "0x", digits: /^[\da-fA-F]+(_[\da-fA-F]+)*$/ },
  o: { name: "0o", digits: /^[0-7]+(_[0-7]+)*$/ },
  b: { name: "0b", digits: /^[01]+(_[01]+)*$/ },
};
const DECIMAL = /^[+-]?(\d+(?:\.\d*)?|\.\d+)([eE][+-]?\d+)?$/;
const HEX_FLOAT = /^([+-]?)0[xX]([\da-fA-F]*)(?:\.([\da-fA-F]*))?[pP]([+-]?\d+)$/;
const NAMED: Readonly<Record<string, number>> = { inf: Infinity, infinity: Infinity, nan: Number.NaN };

export const MIN_INT64 = -(2n ** 63n);
export const MAX_INT64 = 2n ** 63n - 1n;
export const MAX_UINT64 = 2n ** 64n - 1n;

/** `isUnsigned` rejects a sign; `isLiteral` accepts base prefixes and `_`, as in source code. */
export function parseInteger(
  text: string,
  options: { isUnsigned?: boolean; isLiteral?: boolean } = {},
): bigint | NumberFault {
  const sign = options.isUnsigned || !/^[+-]/.test(text) ? "" : text.charAt(0);
  const magnitude = options.isLiteral
    ? literalMagnitude(text.slice(sign.length))
    : plainMagnitude(text, sign);
  if (magnitude === undefined) return "invalid syntax";
  const value = sign === "-" ? -magnitude : magnitude;
  const isInRange = options.isUnsigned ? value <= MAX_UINT64 : value >= MIN_INT64 && value <= MAX_INT64;
  return isInRange ? value : "value out of range";
}

function plainMagnitude(text: string, sign: string): bigint | undefined {
  const digits = text.slice(sign.length);
  return /^\d+$/.test(digits) ? BigInt(digits) : undefined;
}

function literalMagnitude(digits: string): bigint | undefined {
  const prefixed = PREFIXED.exec(digits);
  const base = BASES[prefixed?.[1]?.toLowerCase() ?? ""];
  if (prefixed && base) {
    const rest = prefixed[2] ?? "";
    return base.digits.test(rest) ? BigInt(base.name + rest.replaceAll("_", "")) : undefined;
  }
  if (!/^\d+(_\d+)*$/.test(digits)) return undefined;
  const plain = digits.replaceAll("_", "");
  if (!/^0\d/.test(plain)) return BigInt(plain);
  return /^[0-7]+$/.test(plain) ? BigInt(`0o${plain}`) : undefined;
}

export function parseFloat64(text: string): number | NumberFault {
  const named = NAMED[text.replace(/^[+-]/, "").toLowerCase()];
  if (named !== undefined) return text.startsWith("-") ? -named : named;
  const digits = text.replace(/(?<=\d)_(?=\d)/g, "");
  const value = DECIMAL.test(digits) ? Number(digits) : hexFloat(digits);
  if (value === undefined) return "invalid syntax";
  return Number.isFinite(value) ? value : "value out of range";
}

function hexFloat(text: string): number | undefined {
  const [, sign, whole = "", fraction = "", exponent] = HEX_FLOAT.exec(text) ?? [];
  if (exponent === undefined || whole + fraction === "") return undefined;
  const value = Number(BigInt(`0x${whole}${fraction}`)) * 2 ** (Number(exponent) - 4 * fraction.length);
  return sign === "-" ? -value : value;
}

// Formats floating-point numbers like Go's `strconv.FormatFloat`: with the shortest digits that identify the
// number, or with a given precision, rounded half to even.

/** 0.DIGITS × 10^point, without trailing zeros; no digits for zero. */
interface Decimal {
  digits: string;
  point: number;
}

export type FloatForm = "e" | "E" | "f" | "g" | "G" | "b" | "x" | "X";

const MANTISSA_BITS = 52n;

/** @param precision undefined for the shortest digits */
export function formatFloat(value: number, form: FloatForm, precision?: number): string {
  if (Number.isNaN(value)) return "NaN";
  const sign = value < 0 || Object.is(value, -0) ? "-" : "";
  const magnitude = Math.abs(value);
  if (magnitude === Infinity) return sign === "" ? "+Inf" : "-Inf";
  return sign + formatMagnitude(magnitude, form, precision);
}

function formatMagnitude(value: number, form: FloatForm, precision?: number): string {
  switch (form) {
    case "b":
      return powerOfTwo(value);
    case "x":
    case "X":
      return inCase(hexadecimal(value, precision), form);
    case "f":
      return fixed(value, precision);
    case "e":
    case "E":
      return inCase(scientific(value, precision), form);
    default:
      return inCase(general(value, precision), form);
  }
}

const inCase = (text: string, form: string): string => (form < "a" ? text.toUpperCase() : text);

function fixed(value: number, precision?: number): string {
  const decimal = precision === undefined ? shortest(value) : rounded(value, precision);
  return withPoint(decimal, precision ?? Math.max(decimal.digits.length - decimal.point, 0));
}

function scientific(value: number, precision?: number): string {
  const decimal = precision === undefined ? shortest(value) : significant(value, precision + 1);
  return withExponent(decimal, precision ?? Math.max(decimal.digits.length - 1, 0));
}

function general(value: number, precision?: number): string {
  const decimal = precision === undefined ? shortest(value) : significant(value, Math.max(precision, 1));
  const { digits, point } = decimal;
  let most = precision === undefined ? 6 : Math.max(precision, 1);
  if (precision !== undefined && most > digits.length && digits.length >= point) most = digits.length;
  const exponent = point - 1;
  if (exponent < -4 || exponent >= most) return withExponent(decimal, Math.max(digits.length - 1, 0));
  return withPoint(decimal, Math.max(digits.length - point, 0));
}

function withPoint({ digits, point }: Decimal, decimals: number): string {
  const whole = point > 0 ? digits.slice(0, point).padEnd(point, "0") : "0";
  if (decimals === 0) return whole;
  const fraction = point > 0 ? digits.slice(point) : "0".repeat(Math.min(-point, decimals)) + digits;
  return `${whole}.${fraction.slice(0, decimals).padEnd(decimals, "0")}`;
}

function withExponent({ digits, point }: Decimal, decimals: number): string {
  const exponent = digits === "" ? 0 : point - 1;
  const fraction = decimals > 0 ? `.${digits.slice(1).padEnd(decimals, "0")}` : "";
  const power = String(Math.abs(exponent)).padStart(2, "0");
  return `${digits.charAt(0) || "0"}${fraction}e${exponent < 0 ? "-" : "+"}${power}`;
}

function shortest(value: number): Decimal {
  const [mantissa = "", exponent] = value.toExponential().split("e");
  return decimalOf(mantissa.replace(".", ""), Number(exponent) + 1);
}

function decimalOf(digits: string, point: number): Decimal {
  const plain = digits.replace(/0+$/, "");
  return plain === "" ? { digits: "", point: 0 } : { digits: plain, point };
}

function rounded(value: number, decimals: number): Decimal {
  const text = String(timesPowerOfTen(value, decimals));
  return decimalOf(text, text.length - decimals);
}

function significant(value: number, count: number): Decimal {
  if (value === 0) return { digits: "", point: 0 };
  const exponent = Number(value.toExponential().split("e")[1]);
  const text = String(timesPowerOfTen(value, count - 1 - exponent));
  return decimalOf(text, exponent + 1 + text.length - count);
}

/** value × 10^power as an integer, half to even. */
function timesPowerOfTen(value: number, power: number): bigint {
  const { mantissa, exponent } = binaryParts(value);
  const numerator =
    mantissa * (power > 0 ? 10n ** BigInt(power) : 1n) * (exponent > 0n ? 1n << exponent : 1n);
  const denominator = (power < 0 ? 10n ** BigInt(-power) : 1n) * (exponent < 0n ? 1n << -exponent : 1n);
  const quotient = numerator / denominator;
  const twiceRest = (numerator % denominator) * 2n;
  const roundsUp = twiceRest > denominator || (twiceRest === denominator && quotient % 2n === 1n);
  return roundsUp ? quotient + 1n : quotient;
}

/** value = mantissa × 2^exponent (IEEE 754 binary64). */
function binaryParts(value: number): { mantissa: bigint; exponent: bigint } {
  const bits = new DataView(new Float64Array([value]).buffer).getBigUint64(0, littleEndian);
  const biased = (bits >> MANTISSA_BITS) & 0x7ffn;
  const fraction = bits & ((1n << MANTISSA_BITS) - 1n);
  if (biased === 0n) return { mantissa: fraction, exponent: -1074n };
  return { mantissa: fraction | (1n << MANTISSA_BITS), exponent: biased - 1075n };
}

const littleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;

function powerOfTwo(value: number): string {
  const { mantissa, exponent } = binaryParts(value);
  return `${mantissa}p${exponent < 0n ? "" : "+"}${exponent}`;
}

function hexadecimal(value: number, precision?: number): string {
  if (value === 0) return `0x0${precision ? `.${"0".repeat(precision)}` : ""}p+00`;
  let { mantissa, exponent } = binaryParts(value);
  while (mantissa >> MANTISSA_BITS === 0n) {
    mantissa <<= 1n;
    exponent--;
  }
  let power = exponent + MANTISSA_BITS;
  if (precision !== undefined && precision < 13) {
    const dropped = BigInt(4 * (13 - precision));
    const half = 1n << (dropped - 1n);
    const rest = mantissa & ((1n << dropped) - 1n);
    mantissa >>= dropped;
    if (rest > half || (rest === half && mantissa % 2n === 1n)) mantissa++;
    mantissa <<= dropped;
    if (mantissa >> (MANTISSA_BITS + 1n) === 1n) {
      mantissa >>= 1n;
      power++;
    }
  }
  const digits = (mantissa & ((1n << MANTISSA_BITS) - 1n)).toString(16).padStart(13, "0");
  const fraction =
    precision === undefined ? digits.replace(/0+$/, "") : digits.slice(0, precision).padEnd(precision, "0");
  const sign = power < 0n ? "-" : "+";
  const size = String(power < 0n ? -power : power).padStart(2, "0");
  return `0x1${fraction === "" ? "" : `.${fraction}`}p${sign}${size}`;
}

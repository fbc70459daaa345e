// Decimal arithmetic, so that 0.1 + 0.2 is 0.3.

/** coefficient × 10^-scale */
interface Decimal {
  coefficient: bigint;
  scale: number;
}

/** Decimal places of a quotient. */
const QUOTIENT_DIGITS = 16;

export type DecimalOperation = "add" | "subtract" | "multiply" | "divide";

/** Undefined for a division by zero and for infinite values. */
export function calculateDecimal(operation: DecimalOperation, a: number, b: number): number | undefined {
  if (!Number.isFinite(a) || !Number.isFinite(b) || (operation === "divide" && b === 0)) return undefined;
  const { coefficient, scale } = OPERATIONS[operation](decimalOf(a), decimalOf(b));
  return Number(`${coefficient}e${-scale}`);
}

function decimalOf(value: number): Decimal {
  const [mantissa = "", exponent = "0"] = value.toExponential().split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  return { coefficient: BigInt(whole + fraction), scale: fraction.length - Number(exponent) };
}

const scaled = ({ coefficient, scale }: Decimal, to: number): bigint =>
  coefficient * 10n ** BigInt(to - scale);

const OPERATIONS: Readonly<Record<DecimalOperation, (a: Decimal, b: Decimal) => Decimal>> = {
  add: (a, b) => sum(a, b),
  subtract: (a, b) => sum(a, { coefficient: -b.coefficient, scale: b.scale }),
  multiply: (a, b) => ({ coefficient: a.coefficient * b.coefficient, scale: a.scale + b.scale }),
  divide: quotient,
};

function sum(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale);
  return { coefficient: scaled(a, scale) + scaled(b, scale), scale };
}

/** Rounded half away from zero. */
function quotient(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale, 0);
  const numerator = scaled(a, scale) * 10n ** BigInt(QUOTIENT_DIGITS);
  const denominator = scaled(b, scale);
  const rest = numerator % denominator;
  const isHalf = absolute(rest) * 2n >= absolute(denominator);
  const away = numerator < 0n === denominator < 0n ? 1n : -1n;
  return { coefficient: numerator / denominator + (isHalf ? away : 0n), scale: QUOTIENT_DIGITS };
}

const absolute = (value: bigint): bigint => (value < 0n ? -value : value);

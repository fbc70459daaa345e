// Resource quantities: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/

const FORM = /^([+-]?)(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?$/;
const DECIMAL = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
const BINARY = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
/** Longer than any amount that fits. */
const MAX_LENGTH = 64;

/**
 * The canonical form: no fraction, and the largest unit that allows it. `0.5` is `500m`, `1024Mi` is `1Gi`.
 * @returns `undefined` if `text` is not a quantity
 */
export function canonicalQuantity(text: string): string | undefined {
  const [found, sign = "", digits = "", unit = ""] = (text.length <= MAX_LENGTH && FORM.exec(text)) || [];
  if (found === undefined) return undefined;
  const [whole = "", fraction = ""] = digits.split(".");
  const amount = { digits: BigInt(whole + fraction), scale: 10n ** BigInt(fraction.length) };
  const canonical = unit.endsWith("i") ? binary(amount, unit) : decimal(amount, unit);
  // Kubernetes converts amounts with an exponent or with fractions below a billionth.
  return canonical === undefined ? text : `${sign === "-" ? "-" : ""}${canonical}`;
}

interface Amount {
  readonly digits: bigint;
  readonly scale: bigint;
}

function binary({ digits, scale }: Amount, unit: string): string | undefined {
  const bytes = digits * 1024n ** BigInt(BINARY.indexOf(unit));
  if (bytes % scale !== 0n) return undefined;
  const value = bytes / scale;
  return value < 1024n ? decimal({ digits: value, scale: 1n }, "") : inLargest(value, 1024n, BINARY);
}

function decimal({ digits, scale }: Amount, unit: string): string | undefined {
  const index = DECIMAL.indexOf(unit);
  const billionths = digits * 1000n ** BigInt(Math.max(index, 0));
  return index < 0 || billionths % scale !== 0n ? undefined : inLargest(billionths / scale, 1000n, DECIMAL);
}

function inLargest(value: bigint, step: bigint, units: readonly string[]): string {
  if (value === 0n) return "0";
  let rest = value;
  let index = 0;
  while (rest % step === 0n && index < units.length - 1) {
    rest /= step;
    index++;
  }
  return `${rest}${units[index]}`;
}

// GF(2^8) arithmetic with Rijndael's polynomial (FIPS 197 §4.2). Timing and memory access must not depend on
// secrets, so it has no tables (CVE-2023-25000), branches or variable-time operators.
// `test/unit/lib/crypto/shamir/source-rules.test.ts` enforces this.

const POLYNOMIAL = 0x11b;

/** The product of two bytes: shift and add, always eight rounds. */
export function multiply(a: number, b: number): number {
  let product = 0;
  for (let bit = 7; bit >= 0; bit--) {
    // Masks are `0 - bit`, never `-bit`: negating a zero gives -0, which the interpreter handles slower.
    product = (product << 1) ^ ((0 - (product >> 7)) & POLYNOMIAL);
    product ^= (0 - ((b >> bit) & 1)) & a;
  }
  return product;
}

/** The inverse of a byte, a^254 = a^2 · a^4 · … · a^128 (Fermat); 0 for 0. */
export function inverse(a: number): number {
  let power = a;
  let product = 1;
  for (let step = 0; step < 7; step++) {
    power = multiply(power, power);
    product = multiply(product, power);
  }
  return product;
}

/**
 * The values of polynomials over GF(2^8) at `x`, by Horner's rule: one polynomial for each byte of the secret
 * ("How to share a secret", CACM 22(11), 1979). `coefficients[k]` holds the k-th one of every polynomial.
 */
export function evaluateAt(x: number, coefficients: readonly Uint8Array[], values: Uint8Array): void {
  values.fill(0);
  for (let degree = coefficients.length - 1; degree >= 0; degree--) {
    const row = coefficients[degree] as Uint8Array;
    for (let at = 0; at < values.length; at++) {
      values[at] = multiply(values[at] as number, x) ^ (row[at] as number);
    }
  }
}

/** The Lagrange basis polynomial of `x` over `others`, evaluated at 0. Subtraction is XOR here. */
export function weightAtZero(x: number, others: Uint8Array): number {
  let above = 1;
  let below = 1;
  for (let at = 0; at < others.length; at++) {
    const other = others[at] as number;
    above = multiply(above, other);
    below = multiply(below, other ^ x);
  }
  return multiply(above, inverse(below));
}

/** Adds `weight` times the values to the sum. */
export function addWeighted(sum: Uint8Array, weight: number, values: Uint8Array): void {
  for (let at = 0; at < sum.length; at++) {
    sum[at] = (sum[at] as number) ^ multiply(weight, values[at] as number);
  }
}

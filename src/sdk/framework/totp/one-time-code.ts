// Codes of RFC 6238 (TOTP), which are those of RFC 4226 (HOTP) for the number of the current time step.
import { setUint64At, uint32At } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { type HashName, hmacOf } from "#lib/crypto/hash-function.ts";

const ALGORITHMS = {
  SHA1: "sha1",
  SHA256: "sha2-256",
  SHA512: "sha2-512",
} as const satisfies Readonly<Record<string, HashName>>;
export type Algorithm = keyof typeof ALGORITHMS;

export interface CodeSettings {
  algorithm: Algorithm;
  digits: 6 | 8;
  periodSeconds: number;
}

export function isAlgorithm(name: string): name is Algorithm {
  return Object.hasOwn(ALGORITHMS, name);
}

export function stepAt(timeMs: number, { periodSeconds }: CodeSettings): number {
  return Math.floor(timeMs / 1000 / periodSeconds);
}

/** The periods whose code this is, up to `skew` before and after the current one. */
export function stepsOfCode(
  secret: Uint8Array,
  code: string,
  settings: CodeSettings & { readonly skew: number },
  timeMs: number,
): number[] {
  const now = stepAt(timeMs, settings);
  const steps = Array.from({ length: 2 * settings.skew + 1 }, (_, at) => now - settings.skew + at);
  return steps.filter((step) => equalSecrets(codeOf(secret, step, settings), code));
}

/**
 * At most three periods are valid at a time. More are kept, since the clock may go back, and a new leader's
 * clock may be behind that of the previous one.
 */
const KEPT_STEPS = 10;

/** Periods whose codes were accepted, the latest first. */
export function withUsed(usedSteps: readonly number[], steps: readonly number[]): readonly number[] {
  return [...steps, ...usedSteps].sort((a, b) => b - a).slice(0, KEPT_STEPS);
}

export function codeOf(secret: Uint8Array, step: number, { algorithm, digits }: CodeSettings): string {
  const counter = new Uint8Array(8);
  setUint64At(counter, 0, step);
  const mac = hmacOf(ALGORITHMS[algorithm], secret, counter);
  const offset = (mac.at(-1) ?? 0) & 15;
  const number = (uint32At(mac, offset) & 0x7fff_ffff) % 10 ** digits;
  return String(number).padStart(digits, "0");
}

// Signed JSON Web Tokens (RFC 7519) with the algorithms of RFC 7518 and RFC 8037.
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { AsymmetricKey, KeyKind } from "#lib/crypto/asymmetric-key.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { isCompactSigned, signCompact } from "#lib/crypto/jws.ts";

const RSA = { type: "rsa", bits: 2048 } as const;
/** The kind of key that each algorithm needs. */
const ALGORITHMS = {
  RS256: RSA,
  RS384: RSA,
  RS512: RSA,
  ES256: { type: "ec", curve: "P-256" },
  ES384: { type: "ec", curve: "P-384" },
  ES512: { type: "ec", curve: "P-521" },
  EdDSA: { type: "ed25519" },
} as const satisfies Readonly<Record<string, Exclude<KeyKind, { type: "other" }>>>;

export type AlgorithmName = keyof typeof ALGORITHMS;
export const ALGORITHM_NAMES = Object.keys(ALGORITHMS) as readonly AlgorithmName[];

export function isAlgorithm(name: string): name is AlgorithmName {
  return Object.hasOwn(ALGORITHMS, name);
}

export function keyKindOf(name: AlgorithmName): (typeof ALGORITHMS)[AlgorithmName] {
  return ALGORITHMS[name];
}

export interface JwtKey {
  readonly id: string;
  readonly algorithm: AlgorithmName;
  readonly key: AsymmetricKey;
}

export function signJwt({ id, ...key }: JwtKey, claims: JsonObject): Promise<string> {
  return signCompact(key, utf8(JSON.stringify(claims)), { kid: id });
}

/** The claims at_hash and c_hash: half of a string's digest (OpenID Connect Core 1.0 §3.1.3.6). */
export function halfHash(algorithm: AlgorithmName, text: string): string {
  const hash = algorithm.endsWith("256") ? "sha2-256" : algorithm.endsWith("384") ? "sha2-384" : "sha2-512";
  const digest = digestOf(hash, utf8(text));
  return encodeBase64Url(digest.subarray(0, digest.length / 2));
}

export interface ReadJwt {
  readonly keyId: string;
  readonly claims: Readonly<Record<string, unknown>>;
  /** Verifies the signature with the key's own algorithm. */
  isSignedBy(key: JwtKey): Promise<boolean>;
}

/** `undefined`: not a JWT. */
export function readJwt(text: string): ReadJwt | undefined {
  const [header = "", payload = "", , ...more] = text.split(".");
  const [head, claims] = [objectOf(header), objectOf(payload)];
  if (!head || !claims || more.length > 0) return undefined;
  return { keyId: String(head.kid), claims, isSignedBy: (key) => isCompactSigned(text, key) };
}

function objectOf(part: string): Record<string, unknown> | undefined {
  const bytes = decodeBase64Url(part);
  try {
    const value: unknown = bytes && JSON.parse(utf8Text(bytes));
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return isObject ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

// JSON Web Signatures (RFC 7515).
import { createHash } from "node:crypto";
import { CompactSign, compactVerify, type FlattenedJWSInput, flattenedVerify } from "jose";
import { AsymmetricKey } from "./asymmetric-key.ts";

/** A public JWK (RFC 7517), with only its required members. */
export type Jwk = Readonly<Record<string, string>>;

/** Public-key algorithms and their key types. */
const ALGORITHMS: Readonly<Record<string, string>> = {
  RS256: "RSA",
  ES256: "EC",
  ES384: "EC",
  ES512: "EC",
  EdDSA: "OKP",
};
export const SIGNATURE_ALGORITHMS: readonly string[] = Object.keys(ALGORITHMS);
/** Required members, in the order in which they are hashed (RFC 7638 §3.2). */
const MEMBERS: Readonly<Record<string, readonly string[]>> = {
  RSA: ["e", "kty", "n"],
  EC: ["crv", "kty", "x", "y"],
  OKP: ["crv", "kty", "x"],
};

/** The key's required members; `undefined` for an unsupported type. */
export function plainJwk(jwk: Readonly<Record<string, unknown>>): Jwk | undefined {
  const names = typeof jwk.kty === "string" && Object.hasOwn(MEMBERS, jwk.kty) ? MEMBERS[jwk.kty] : undefined;
  if (!names?.every((name) => typeof jwk[name] === "string")) return undefined;
  const plain = Object.fromEntries(names.map((name) => [name, String(jwk[name])]));
  try {
    AsymmetricKey.ofPublicJwk(plain);
    return plain;
  } catch {
    return undefined;
  }
}

/** In base64url, whatever the order of the members (RFC 7638). */
export function thumbprintOf(jwk: Jwk): string {
  const members = [...(MEMBERS[String(jwk.kty)] ?? Object.keys(jwk))];
  return createHash("sha256").update(JSON.stringify(jwk, members)).digest("base64url");
}

/** Verifies with the algorithm in the JWS header. @param jws flattened (§7.2.2) */
export function isJwsSigned(jwk: Jwk, jws: FlattenedJWSInput): Promise<boolean> {
  const algorithms = SIGNATURE_ALGORITHMS.filter((name) => ALGORITHMS[name] === jwk.kty);
  return isRight(flattenedVerify(jws, AsymmetricKey.ofPublicJwk(jwk).publicHalf, { algorithms }));
}

/** Verifies HS256 with a shared key. */
export function isJwsAuthenticated(secret: Uint8Array, jws: FlattenedJWSInput): Promise<boolean> {
  return isRight(flattenedVerify(jws, secret, { algorithms: ["HS256"] }));
}

export interface SigningKey {
  readonly key: AsymmetricKey;
  /** As RFC 7518 (§3.1) and RFC 8037 name it. */
  readonly algorithm: string;
}

/** Signs in compact serialization (§7.1). @param header members other than the algorithm */
export function signCompact(
  { key, algorithm }: SigningKey,
  payload: Uint8Array,
  header: { readonly kid?: string } = {},
): Promise<string> {
  return new CompactSign(payload).setProtectedHeader({ alg: algorithm, ...header }).sign(key.privateHalf);
}

/** The key determines the algorithm; the JWS header never does. */
export function isCompactSigned(text: string, { key, algorithm }: SigningKey): Promise<boolean> {
  return isRight(compactVerify(text, key.publicHalf, { algorithms: [algorithm] }));
}

/** jose rejects its promise for every kind of invalid signature. */
async function isRight(verified: Promise<unknown>): Promise<boolean> {
  try {
    await verified;
    return true;
  } catch {
    return false;
  }
}

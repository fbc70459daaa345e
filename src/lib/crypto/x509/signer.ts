// Signatures of certificates, CSRs and CRLs (RFC 5280 §4.1.1, RFC 4055, RFC 5758, RFC 8410, RFC 9881).

import { constants, hash as digest, sign, verify } from "node:crypto";
import { promisify } from "node:util";
import type { AsymmetricKey } from "../asymmetric-key.ts";
import { signMlDsa } from "../ml-dsa.ts";
import { hasUsableSize } from "../rsa/key-size.ts";
import { hasModulusLength } from "../rsa/rsa-numbers.ts";
import type { Certificate } from "./certificate.ts";
import { derValue, derValues, oidText } from "./der.ts";
import { bitString, explicit, integer, NULL, objectId, sequence } from "./write-der.ts";

export type PublicKeyType = "rsa" | "ec" | "ed25519" | "mldsa";

export interface KeyShape {
  readonly type: PublicKeyType;
  /** For ML-DSA, the parameter set. */
  readonly bits: number;
}

const CURVE_BITS: Readonly<Record<string, number>> = {
  secp224r1: 224,
  prime256v1: 256,
  secp384r1: 384,
  secp521r1: 521,
};

/** Caches OpenSSL's result for each key. Generated keys do not need it. */
const shapes = new WeakMap<AsymmetricKey, KeyShape | undefined>();

export function noteShape(key: AsymmetricKey, shape: KeyShape): AsymmetricKey {
  shapes.set(key, shape);
  return key;
}

/** `undefined` for a key type that certificates do not support. */
export function shapeOf(key: AsymmetricKey): KeyShape | undefined {
  if (!shapes.has(key)) shapes.set(key, readShape(key));
  return shapes.get(key);
}

function readShape({ publicHalf, kind }: AsymmetricKey): KeyShape | undefined {
  if (!hasUsableSize(publicHalf)) return undefined;
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = publicHalf;
  if (type === "rsa") return { type, bits: details?.modulusLength ?? 0 };
  if (type === "ed25519") return { type, bits: 256 };
  if (kind.type === "mldsa") return { type: kind.type, bits: kind.set };
  const bits = CURVE_BITS[details?.namedCurve ?? ""];
  return type === "ec" && bits !== undefined ? { type, bits } : undefined;
}

export const SIGNATURE_BITS = [256, 384, 512] as const;
export type SignatureBits = (typeof SIGNATURE_BITS)[number];

export interface SignatureChoice {
  /** Absent: as the key's size suggests. */
  readonly bits?: SignatureBits | undefined;
  /** RSA only. */
  readonly isPss?: boolean | undefined;
}

export interface Signer {
  /** DER of the AlgorithmIdentifier. */
  readonly algorithm: Uint8Array;
  sign(message: Uint8Array): Promise<Uint8Array>;
}

const HASHES = { 256: "sha256", 384: "sha384", 512: "sha512" } as const;
const HASH_IDS = {
  256: "2.16.840.1.101.3.4.2.1",
  384: "2.16.840.1.101.3.4.2.2",
  512: "2.16.840.1.101.3.4.2.3",
} as const;
const RSA_IDS = {
  256: "1.2.840.113549.1.1.11",
  384: "1.2.840.113549.1.1.12",
  512: "1.2.840.113549.1.1.13",
} as const;
const ECDSA_IDS = {
  256: "1.2.840.10045.4.3.2",
  384: "1.2.840.10045.4.3.3",
  512: "1.2.840.10045.4.3.4",
} as const;
const PSS_ID = "1.2.840.113549.1.1.10";
const MGF1_ID = "1.2.840.113549.1.1.8";
const ED25519_ID = "1.3.101.112";
const ML_DSA_IDS: Readonly<Record<number, string>> = {
  44: "2.16.840.1.101.3.4.3.17",
  65: "2.16.840.1.101.3.4.3.18",
  87: "2.16.840.1.101.3.4.3.19",
};

const signOnPool = promisify<string | null, Uint8Array, Parameters<typeof sign>[2], Buffer>(sign);

/** @throws RangeError for a key of another type */
export function signerOf(key: AsymmetricKey, { bits: chosen, isPss = false }: SignatureChoice = {}): Signer {
  const shape = shapeOf(key);
  if (!shape) throw new RangeError("certificates are signed with keys of type rsa, ec, ed25519 or mldsa");
  const bits = chosen ?? usualBits(shape);
  const hash = HASHES[bits];
  switch (shape.type) {
    case "ed25519":
      return {
        algorithm: sequence(objectId(ED25519_ID)),
        sign: async (message) => sign(null, message, key.privateHalf),
      };
    case "mldsa":
      return {
        algorithm: sequence(objectId(ML_DSA_IDS[shape.bits] ?? "")),
        sign: (message) => signMlDsa(key, message),
      };
    case "ec":
      return {
        algorithm: sequence(objectId(ECDSA_IDS[bits])),
        sign: async (message) => sign(hash, message, key.privateHalf),
      };
    case "rsa": {
      const padding = isPss
        ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }
        : { padding: constants.RSA_PKCS1_PADDING };
      return {
        algorithm: isPss ? pssIdentifier(bits) : sequence(objectId(RSA_IDS[bits]), NULL),
        sign: (message) => signOnPool(hash, message, { key: key.privateHalf, ...padding }),
      };
    }
  }
}

/** Like `signerOf`, for an external key. Sends it digests and verifies its signatures. @throws RangeError */
export function managedSignerOf(
  key: AsymmetricKey,
  choice: SignatureChoice,
  signDigest: (digest: Uint8Array, hash: `sha2-${SignatureBits}`) => Promise<Uint8Array>,
  onMismatch: () => never,
): Signer {
  const { algorithm } = signerOf(key, choice);
  const { bits = usualBits(shapeOf(key) ?? { type: "rsa", bits: 0 }) } = choice;
  return {
    algorithm,
    async sign(message) {
      const bytes = await signDigest(digest(HASHES[bits], message, "buffer"), `sha2-${bits}`);
      if (isSignedBy({ body: message, algorithm: derValue(algorithm).content, bytes }, key)) return bytes;
      return onMismatch();
    },
  };
}

function usualBits({ type, bits }: KeyShape): SignatureBits {
  if (type !== "ec" || bits <= 256) return 256;
  return bits === 384 ? 384 : 512;
}

/** With a salt as long as the hash (RFC 4055 §3.1). */
function pssIdentifier(bits: SignatureBits): Uint8Array {
  const hash = sequence(objectId(HASH_IDS[bits]), NULL);
  const mask = sequence(objectId(MGF1_ID), hash);
  const parameters = sequence(explicit(0, hash), explicit(1, mask), explicit(2, integer(bits / 8)));
  return sequence(objectId(PSS_ID), parameters);
}

/** `{ body, algorithm, signature }`: the form of all that is signed here. */
export async function signed(signer: Signer, body: Uint8Array): Promise<Uint8Array> {
  return sequence(body, signer.algorithm, bitString(await signer.sign(body)));
}

/** Like `signed`, but synchronous and with the default hash. @throws RangeError for an unsupported key */
export function signedSync(key: AsymmetricKey, bodyFor: (algorithm: Uint8Array) => Uint8Array): Uint8Array {
  const { algorithm } = signerOf(key);
  const shape = shapeOf(key);
  const hash = shape?.type === "rsa" || shape?.type === "ec" ? HASHES[usualBits(shape)] : null;
  const body = bodyFor(algorithm);
  return sequence(body, algorithm, bitString(sign(hash, body, key.privateHalf)));
}

/** The signature of a certificate or CSR. */
export interface Signature {
  /** The signed bytes, with their tag. */
  readonly body: Uint8Array;
  /** Content of the AlgorithmIdentifier. */
  readonly algorithm: Uint8Array;
  readonly bytes: Uint8Array;
}

/** Also false for a broken, unknown or unreadable algorithm. */
export function isSignedBy(signature: Signature, key: AsymmetricKey): boolean {
  try {
    return verifies(signature, key);
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

const SHA1_KEY_TYPES: ReadonlyMap<string, PublicKeyType> = new Map([
  ["1.2.840.113549.1.1.5", "rsa"],
  ["1.2.840.10045.4.1", "ec"],
]);

/**
 * For CSRs, CRLs and OCSP responses, as in Vault. Older CAs and devices still sign them with SHA-1, and
 * ignoring such a CRL or response would hide a revocation.
 */
export function isSignedAllowingSha1(signature: Signature, key: AsymmetricKey): boolean {
  const { body, algorithm, bytes } = signature;
  try {
    const type = SHA1_KEY_TYPES.get(oidText(derValue(algorithm).content));
    if (type === undefined) return isSignedBy(signature, key);
    return type === shapeOf(key)?.type && verify("sha1", body, key.publicHalf, bytes);
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** @throws RangeError when the algorithm cannot be read */
function verifies({ body, algorithm, bytes }: Signature, key: AsymmetricKey): boolean {
  const [id, parameters] = derValues(algorithm);
  const name = id ? oidText(id.content) : "";
  const { type, bits: size = 0 } = shapeOf(key) ?? {};
  if (type === "mldsa") return name === ML_DSA_IDS[size] && verify(null, body, key.publicHalf, bytes);
  if (name === ED25519_ID) return type === "ed25519" && verify(null, body, key.publicHalf, bytes);
  if (name === PSS_ID)
    return (
      type === "rsa" &&
      parameters !== undefined &&
      isPssSigned({ body, algorithm: parameters.content, bytes }, key)
    );
  for (const bits of SIGNATURE_BITS) {
    if (name === RSA_IDS[bits]) return type === "rsa" && verify(HASHES[bits], body, key.publicHalf, bytes);
    if (name === ECDSA_IDS[bits]) return type === "ec" && verify(HASHES[bits], body, key.publicHalf, bytes);
  }
  return false;
}

/** Verifies a detached signature: PKCS #1 v1.5 with SHA-256. */
export function isRsaSigned(
  content: Uint8Array,
  signature: Uint8Array,
  { publicHalf }: AsymmetricKey,
): boolean {
  return publicHalf.asymmetricKeyType === "rsa" && verify("sha256", content, publicHalf, signature);
}

function isPssSigned({ body, algorithm, bytes }: Signature, key: AsymmetricKey): boolean {
  const hash = [...derValues(algorithm)].find(({ tag }) => tag === 0xa0);
  const id = hash && derValue(derValue(hash.content).content);
  const bits = SIGNATURE_BITS.find((one) => id && HASH_IDS[one] === oidText(id.content));
  if (!bits || !hasModulusLength(key, bytes)) return false;
  const padding = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO };
  return verify(HASHES[bits], body, { key: key.publicHalf, ...padding }, bytes);
}

/** The key identifier: the SHA-1 of its bits (RFC 5280 §4.2.1.2, method 1). @param publicKey DER */
export function keyIdOf(publicKey: Uint8Array): Uint8Array {
  const [, bits] = derValues(derValue(publicKey).content);
  return digest("sha1", bits?.content.subarray(1) ?? new Uint8Array(), "buffer");
}

/** The authority key identifier for certificates that this CA signs. */
export function keyIdOfCa({
  subjectKeyId,
  publicKey,
}: Pick<Certificate, "subjectKeyId" | "publicKey">): Uint8Array {
  return subjectKeyId.length > 0 ? subjectKeyId : keyIdOf(sequence(publicKey));
}

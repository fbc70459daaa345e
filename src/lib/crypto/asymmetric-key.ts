// Asymmetric keys: generated, read and written in standard forms (RFC 5208, RFC 5280 §4.1.2.7, RFC 8017
// appendix A, RFC 5915). Callers hold an `AsymmetricKey` and never see its content.
import {
  createPublicKey,
  diffieHellman,
  generateKeyPair,
  generateKeyPairSync,
  type KeyObject,
  type X509Certificate,
} from "node:crypto";
import { promisify } from "node:util";
import { sameBytes } from "#lib/base/bytes.ts";
import { onePem, pemOf } from "#lib/base/pem.ts";
import {
  type EllipticNumbers,
  ellipticNumbers,
  ellipticPublicDer,
  ellipticSecretDer,
  newEllipticNumbers,
  readEllipticPublicDer,
} from "./elliptic-key-der.ts";
import { parsePrivateKey } from "./parse-private-key.ts";
import { hasUsableSize, requireUsableSize } from "./rsa/key-size.ts";
import { generateRsaOnPool, type RsaGenerator } from "./rsa-generation.ts";

export type CurveName = "P-256" | "P-384" | "P-521";

export const ML_DSA_PARAMETER_SETS = [44, 65, 87] as const;
export type MlDsaParameterSet = (typeof ML_DSA_PARAMETER_SETS)[number];

export type KeyKind =
  | { type: "rsa"; bits: number }
  | { type: "ec"; curve: CurveName }
  | { type: "ed25519" }
  | { type: "mldsa"; set: MlDsaParameterSet }
  | { type: "other" };

/** Both halves as DER. */
export interface KeyPairBytes {
  /** PKCS #8. */
  secret: Uint8Array;
  /** SubjectPublicKeyInfo. */
  publicKey: Uint8Array;
}

/** The public half, and the private one where it is known. */
export class AsymmetricKey {
  #publicHalf: KeyObject | undefined;
  #privateHalf: KeyObject | undefined;
  /** Set if the key was read from its canonical form. */
  #publicDer: Uint8Array | undefined;
  /** Set for a generated key, since most are returned to a client and never used here. */
  readonly #numbers: EllipticNumbers | undefined;
  /** Identifies the private key in an HSM. */
  readonly managedKeyId: string | undefined;

  private constructor(
    publicHalf: KeyObject | undefined,
    privateHalf: KeyObject | undefined,
    numbers?: EllipticNumbers,
    managedKeyId?: string,
  ) {
    this.managedKeyId = managedKeyId;
    this.#publicHalf = publicHalf;
    this.#privateHalf = privateHalf;
    this.#numbers = numbers;
  }

  /** @throws TypeError or OpenSSL's error when `der` is not a private key */
  static ofSecret(der: Uint8Array): AsymmetricKey {
    const secret = parsePrivateKey({ key: Buffer.from(der), format: "der", type: "pkcs8" });
    return new AsymmetricKey(requireUsableSize(createPublicKey(secret)), secret);
  }

  static ofPair({ publicKey, privateKey }: { publicKey: KeyObject; privateKey: KeyObject }): AsymmetricKey {
    return new AsymmetricKey(publicKey, privateKey);
  }

  /** Generates a key. @param curve OpenSSL's name. @returns `undefined` for an uncommon curve */
  static ofCurve(curve: string): AsymmetricKey | undefined {
    const numbers = newEllipticNumbers(curve);
    return numbers && new AsymmetricKey(undefined, undefined, numbers);
  }

  static ofCertificate({ publicKey }: X509Certificate): AsymmetricKey {
    return new AsymmetricKey(publicKey, undefined);
  }

  /** For a certificate from a client. `undefined` if OpenSSL cannot decode its key. */
  static ofSubmittedCertificate(certificate: X509Certificate): AsymmetricKey | undefined {
    try {
      const key = AsymmetricKey.ofCertificate(certificate);
      // The point at infinity fails only here.
      key.publicDer();
      return key;
    } catch {
      return undefined;
    }
  }

  /** Any unencrypted form. @throws TypeError or OpenSSL's error unless `pem` holds one private key */
  static ofSecretPem(pem: string | Uint8Array): AsymmetricKey {
    const secret = parsePrivateKey({ key: onePem(pem, /PRIVATE KEY$/), format: "pem" });
    const publicHalf = requireUsableSize(createPublicKey(secret));
    if (secret.asymmetricKeyType !== "rsa") return new AsymmetricKey(publicHalf, secret);
    // OpenSSL reads private numbers longer than the modulus from PKCS #1, but not from the stored PKCS #8.
    return AsymmetricKey.ofSecret(secret.export({ format: "der", type: "pkcs8" }));
  }

  /** @throws TypeError or OpenSSL's error when `der` is not a public key */
  static ofPublic(der: Uint8Array): AsymmetricKey {
    const elliptic = readEllipticPublicDer(der);
    if (elliptic) {
      const key = new AsymmetricKey(elliptic, undefined);
      key.#publicDer = new Uint8Array(der);
      return key;
    }
    return new AsymmetricKey(
      requireUsableSize(createPublicKey({ key: Buffer.from(der), format: "der", type: "spki" })),
      undefined,
    );
  }

  /** @param publicDer SubjectPublicKeyInfo */
  static ofManaged(publicDer: Uint8Array, managedKeyId: string): AsymmetricKey {
    const { publicHalf } = AsymmetricKey.ofPublic(publicDer);
    return new AsymmetricKey(publicHalf, undefined, undefined, managedKeyId);
  }

  /** A public key, or that of a certificate. @throws TypeError or OpenSSL's error unless `pem` holds one */
  static ofPublicPem(pem: string): AsymmetricKey {
    const key = onePem(pem, /KEY$|CERTIFICATE$/);
    return new AsymmetricKey(requireUsableSize(createPublicKey({ key, format: "pem" })), undefined);
  }

  /** @throws TypeError or OpenSSL's error when `jwk` is not a public key */
  static ofPublicJwk(jwk: Readonly<Record<string, string>>): AsymmetricKey {
    return new AsymmetricKey(requireUsableSize(createPublicKey({ key: jwk, format: "jwk" })), undefined);
  }

  /** @throws TypeError or OpenSSL's error when `jwk` is not a private key */
  static ofSecretJwk(jwk: Readonly<Record<string, string>>): AsymmetricKey {
    const secret = parsePrivateKey({ key: jwk, format: "jwk" });
    return new AsymmetricKey(requireUsableSize(createPublicKey(secret)), secret);
  }

  get isPrivate(): boolean {
    return (this.#privateHalf ?? this.#numbers) !== undefined;
  }

  get publicHalf(): KeyObject {
    this.#publicHalf ??= createPublicKey(this.privateHalf);
    return this.#publicHalf;
  }

  /** @throws TypeError when only the public half is known */
  get privateHalf(): KeyObject {
    if (this.#numbers)
      this.#privateHalf ??= parsePrivateKey({
        key: Buffer.from(ellipticSecretDer(this.#numbers)),
        format: "der",
        type: "sec1",
      });
    if (!this.#privateHalf) throw new TypeError("the private half of this key is not known");
    return this.#privateHalf;
  }

  get kind(): KeyKind {
    // Only a certificate's key can be too large: stored certificates must stay readable.
    if (!hasUsableSize(this.publicHalf)) return { type: "other" };
    const { asymmetricKeyType: type, asymmetricKeyDetails: details } = this.publicHalf;
    if (type === "rsa") return { type, bits: details?.modulusLength ?? 0 };
    if (type === "ed25519") return { type };
    const set = ML_DSA_PARAMETER_SETS.find((one) => type === `ml-dsa-${one}`);
    if (set) return { type: "mldsa", set };
    const curve = CURVES.get(details?.namedCurve ?? "");
    return type === "ec" && curve ? { type, curve } : { type: "other" };
  }

  /** In a canonical form, whatever form it was read from. */
  toBytes(): KeyPairBytes {
    const publicKey = this.publicHalf.export({ format: "der", type: "spki" });
    if (!this.isPrivate) return { secret: new Uint8Array(0), publicKey };
    return { secret: this.privateHalf.export({ format: "der", type: "pkcs8" }), publicKey };
  }

  /** SubjectPublicKeyInfo as DER. */
  publicDer(): Uint8Array {
    if (this.#publicDer) return this.#publicDer.slice();
    const numbers = this.#numbers ?? ellipticNumbers(this.publicHalf);
    return numbers ? ellipticPublicDer(numbers) : this.publicHalf.export({ format: "der", type: "spki" });
  }

  publicPem(): string {
    return String(this.publicHalf.export({ format: "pem", type: "spki" }));
  }

  /** The public half as a JSON Web Key (RFC 7517). @throws for an unsupported key */
  publicJwk(): Readonly<Record<string, string>> {
    return requireUsableSize(this.publicHalf).export({ format: "jwk" }) as Record<string, string>;
  }

  /** The traditional form of the key type: PKCS #1 or SEC 1. @throws for other types */
  traditionalPem(): string {
    const numbers = this.#numbers ?? ellipticNumbers(this.privateHalf);
    if (numbers) return `${pemOf("EC PRIVATE KEY", ellipticSecretDer(numbers))}\n`;
    const type = this.publicHalf.asymmetricKeyType === "rsa" ? "pkcs1" : "sec1";
    return String(this.privateHalf.export({ format: "pem", type }));
  }

  /**
   * Compares public keys. Avoids `KeyObject.equals`, which for keys of different types leaves an OpenSSL
   * error behind that fails the next key operation.
   */
  matches(other: AsymmetricKey): boolean {
    return sameBytes(this.publicDer(), other.publicDer());
  }
}

const OPENSSL_CURVES = { "P-256": "prime256v1", "P-384": "secp384r1", "P-521": "secp521r1" } as const;
const CURVES = new Map(
  Object.entries(OPENSSL_CURVES).map(([name, openssl]) => [openssl as string, name as CurveName]),
);

export function opensslCurve(curve: CurveName): string {
  return OPENSSL_CURVES[curve];
}

const generate = promisify(generateKeyPair);
const DER = {
  publicKeyEncoding: { format: "der", type: "spki" },
  privateKeyEncoding: { format: "der", type: "pkcs8" },
} as const;

/** Takes less than a millisecond. */
export function generateMlDsa(set: MlDsaParameterSet): AsymmetricKey {
  return AsymmetricKey.ofPair(generateKeyPairSync(`ml-dsa-${set}`));
}

/** Generates a key, on another thread if that is slow. */
export async function generateKeyBytes(
  kind: Exclude<KeyKind, { type: "other" }>,
  generateRsa: RsaGenerator = generateRsaOnPool,
): Promise<KeyPairBytes> {
  if (kind.type === "rsa") return AsymmetricKey.ofSecret(await generateRsa(kind.bits)).toBytes();
  if (kind.type === "mldsa") return generateMlDsa(kind.set).toBytes();
  const { privateKey: secret, publicKey } = await (kind.type === "ec"
    ? generate("ec", { namedCurve: opensslCurve(kind.curve), ...DER })
    : generate("ed25519", DER));
  return { secret, publicKey };
}

/** The x coordinate of the shared point (SP 800-56A §5.7.1.2); `undefined` for keys of different curves. */
export function sharedSecret(own: AsymmetricKey, peer: AsymmetricKey): Uint8Array | undefined {
  const { kind } = own;
  if (kind.type !== "ec" || peer.kind.type !== "ec" || kind.curve !== peer.kind.curve) return undefined;
  return diffieHellman({ privateKey: own.privateHalf, publicKey: peer.publicHalf });
}

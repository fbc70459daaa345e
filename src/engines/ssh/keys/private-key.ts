// Private keys as files have them: PEM of PKCS #1, SEC 1 and PKCS #8, and OpenSSH's own form
// (https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key).
import { ByteReader } from "#lib/base/byte-reader.ts";
import { concatBytes, encodeBase64, sameBytes, utf8 } from "#lib/base/bytes.ts";
import { pemBlocks } from "#lib/base/pem.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { AsymmetricKey, type CurveName, type KeyKind } from "#lib/crypto/asymmetric-key.ts";
import { CURVES, pointOf } from "#lib/crypto/ecdsa/curve-point.ts";
import { ecOfNumbers } from "#lib/crypto/ecdsa/ec-numbers.ts";
import { signEcdsa } from "#lib/crypto/ecdsa/ecdsa.ts";
import { ed25519OfSecret, rawEd25519Secret, signEd25519 } from "#lib/crypto/ed25519.ts";
import type { HashName } from "#lib/crypto/hash-function.ts";
import { bigOf } from "#lib/crypto/modular.ts";
import { rsaOfNumbers } from "#lib/crypto/rsa/rsa-numbers.ts";
import { signRsa } from "#lib/crypto/rsa/signature.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { curveNamed, curveSuffix, mpint, publicBlob, readString, readText, string } from "./public-key.ts";

const MAGIC = utf8("openssh-key-v1\0");
const OPENSSH = "OPENSSH PRIVATE KEY";
const BLOCK_BYTES = 8;
const MIN_RSA_BITS = 2048;
const MAX_RSA_BITS = 8192;

/** @throws VaultError invalid_request when `text` is no private key, or an encrypted one */
export function parsePrivateKey(text: string): AsymmetricKey {
  const keys = pemBlocks(text).filter(({ label }) => label.endsWith("PRIVATE KEY"));
  if (keys.some(({ label, headers }) => label.startsWith("ENCRYPTED") || headers)) rejectEncrypted();
  if (keys.length > 1) throwInvalid("private_key must contain one key");
  try {
    const openssh = keys.find(({ label }) => label === OPENSSH);
    return openssh ? parseOpenssh(openssh.der) : AsymmetricKey.ofSecretPem(text);
  } catch (error) {
    if (error instanceof VaultError) throw error;
    return throwInvalid("private_key could not be read: expected the whole file that ssh-keygen writes");
  }
}

function rejectEncrypted(): never {
  throwInvalid("private_key is encrypted: remove its passphrase first, with ssh-keygen -p");
}

function parseOpenssh(bytes: Uint8Array): AsymmetricKey {
  const reader = new ByteReader(bytes);
  if (!sameBytes(reader.raw(MAGIC.length), MAGIC)) throw new RangeError("no OpenSSH key");
  if (readText(reader) !== "none") rejectEncrypted();
  readString(reader);
  readString(reader);
  if (reader.u32() !== 1) throwInvalid("private_key must contain one key");
  readString(reader);
  const secret = new ByteReader(readString(reader));
  secret.raw(BLOCK_BYTES);
  return secretNumbers(secret);
}

function secretNumbers(reader: ByteReader): AsymmetricKey {
  const number = () => bigOf(readString(reader));
  const type = readText(reader);
  if (type === "ssh-ed25519") {
    readString(reader);
    return ed25519OfSecret(readString(reader));
  }
  if (type === "ssh-rsa") {
    const [n, e, d] = [number(), number(), number()];
    number();
    return rsaOfNumbers({ n, e, d, p: number(), q: number() });
  }
  const curve = curveNamed(type.replace("ecdsa-sha2-", ""));
  if (!curve) throwInvalid("private_key must be an RSA, ECDSA or Ed25519 key");
  readString(reader);
  return ecOfNumbers(curve, { ...pointOf(readString(reader)), d: number() });
}

/** In the form that the oldest clients read: PEM, and OpenSSH's own for Ed25519. */
export function formatPrivateKey(key: AsymmetricKey, random: Random): string {
  return key.kind.type === "ed25519" ? formatOpenssh(key, random) : key.traditionalPem();
}

function formatOpenssh(key: AsymmetricKey, random: Random): string {
  const publicPart = publicBlob(key);
  const secret = rawEd25519Secret(key.toBytes());
  const check = random.bytes(4);
  const content = concatBytes(check, check, publicPart, string(secret), string(""));
  const padding = Uint8Array.from({ length: -content.length & (BLOCK_BYTES - 1) }, (_, at) => at + 1);
  const none = string("none");
  const head = concatBytes(MAGIC, none, none, string(""), Uint8Array.of(0, 0, 0, 1), string(publicPart));
  const base64 = encodeBase64(concatBytes(head, string(concatBytes(content, padding))));
  return `-----BEGIN ${OPENSSH}-----\n${base64.replace(/.{70}(?=.)/g, "$&\n")}\n-----END ${OPENSSH}-----\n`;
}

type NewKeyKind = Exclude<KeyKind, { type: "other" }>;

/** The kind of key that `key_type` and `key_bits` ask for. 0 bits: the usual size. */
export function newKeyKind(type: string, bits: number): NewKeyKind {
  switch (type) {
    case "rsa":
    case "ssh-rsa":
      if (bits === 0 || (bits >= MIN_RSA_BITS && bits <= MAX_RSA_BITS))
        return { type: "rsa", bits: bits || 4096 };
      return throwInvalid(`key_bits must be from ${MIN_RSA_BITS} to ${MAX_RSA_BITS} for an RSA key`);
    case "ed25519":
    case "ssh-ed25519":
      return { type: "ed25519" };
    case "ec":
    case "ecdsa": {
      const curve = curveNamed(`nistp${bits || 256}`);
      return curve
        ? { type: "ec", curve }
        : throwInvalid("key_bits must be 256, 384 or 521 for an ECDSA key");
    }
  }
  const curve = curveNamed(type.replace(/^ecdsa-sha2-/, ""));
  if (curve && type.startsWith("ecdsa-sha2-")) return { type: "ec", curve };
  return throwInvalid("key_type must be rsa, ec or ed25519");
}

/** How an RSA key signs. Other keys have one algorithm each. */
export const RSA_ALGORITHMS = {
  "ssh-rsa": "sha1",
  "rsa-sha2-256": "sha2-256",
  "rsa-sha2-512": "sha2-512",
} as const satisfies Readonly<Record<string, HashName>>;
export type RsaAlgorithm = keyof typeof RSA_ALGORITHMS;

const CURVE_HASHES: Readonly<Record<CurveName, HashName>> = {
  "P-256": "sha2-256",
  "P-384": "sha2-384",
  "P-521": "sha2-512",
};

interface SignOptions {
  algorithm: RsaAlgorithm;
  work: KeyWork;
}

/** Signs in the SSH signature format (RFC 4253 §6.6, RFC 8332 §3, RFC 5656 §3.1.2, RFC 8709 §6). */
export async function sign(
  key: AsymmetricKey,
  message: Uint8Array,
  { algorithm, work }: SignOptions,
): Promise<Uint8Array> {
  const { kind } = key;
  if (kind.type === "ed25519") return concatBytes(string("ssh-ed25519"), string(signEd25519(key, message)));
  if (kind.type === "ec") {
    const scheme = { hash: CURVE_HASHES[kind.curve], encoding: "ieee-p1363" } as const;
    const signature = await work.use(async () => signEcdsa(key, message, scheme));
    const { bytes } = CURVES[kind.curve];
    const r = mpint(bigOf(signature.subarray(0, bytes)));
    const s = mpint(bigOf(signature.subarray(bytes)));
    return concatBytes(string(`ecdsa-sha2-${curveSuffix(kind.curve)}`), string(concatBytes(r, s)));
  }
  const scheme = {
    padding: "pkcs1v15",
    hash: RSA_ALGORITHMS[algorithm],
    saltLength: 0,
    isDigest: false,
  } as const;
  return concatBytes(string(algorithm), string(await work.use(() => signRsa(key, message, scheme))));
}

// Password-based encryption in PKCS #12: PBES2 (RFC 8018 §6.2) and legacy schemes (RFC 7292 B, C).
import { createCipheriv, createDecipheriv, pbkdf2Sync } from "node:crypto";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { digestOf, type HashName, hmacOf } from "../hash-function.ts";
import { randomBytes } from "../secure-random.ts";
import { type DerValue, derValues, oidText } from "../x509/der.ts";
import { integer, NULL, objectId, octetString, sequence } from "../x509/write-der.ts";

/** A crafted file could demand years of work. */
const MAX_ROUNDS = 1_000_000;
export const ROUNDS = 2048;
const SALT_BYTES = 16;

const PBES2 = "1.2.840.113549.1.5.13";
const PBKDF2 = "1.2.840.113549.1.5.12";
const HMAC_SHA256 = "1.2.840.113549.2.9";
const HMACS: Readonly<Record<string, string>> = {
  "1.2.840.113549.2.7": "sha1",
  [HMAC_SHA256]: "sha256",
  "1.2.840.113549.2.10": "sha384",
  "1.2.840.113549.2.11": "sha512",
};
const AES_256 = "2.16.840.1.101.3.4.1.42";
const CIPHERS: Readonly<Record<string, readonly [name: string, keyBytes: number]>> = {
  "1.2.840.113549.3.7": ["des-ede3-cbc", 24],
  "2.16.840.1.101.3.4.1.2": ["aes-128-cbc", 16],
  "2.16.840.1.101.3.4.1.22": ["aes-192-cbc", 24],
  [AES_256]: ["aes-256-cbc", 32],
};
/** With SHA-1 and Triple DES. */
const OLD = "1.2.840.113549.1.12.1.3";

export function numberOf({ content }: DerValue): number {
  const number = content.reduce((value, byte) => value * 256 + byte, 0);
  if (number > MAX_ROUNDS) throw new RangeError("the file specifies too many hash iterations");
  return number;
}

export function required<T>(value: T | undefined): T {
  if (value === undefined) throw new RangeError("the file is not in PKCS #12 format");
  return value;
}

/** @param algorithm AlgorithmIdentifier. @throws RangeError if unknown, OpenSSL's for a wrong password */
export function decrypted(algorithm: Uint8Array, data: Uint8Array, password: string): Uint8Array {
  const [id, parameters] = derValues(algorithm);
  const name = oidText(required(id).content);
  const { content } = required(parameters);
  const { cipher, key, iv } = name === PBES2 ? pbes2(content, password) : oldKey(name, content, password);
  const decipher = createDecipheriv(cipher, key, iv);
  return concatBytes(decipher.update(data), decipher.final());
}

function pbes2(parameters: Uint8Array, password: string) {
  const [derivation, encryption] = [...derValues(parameters)].map(({ content }) => [...derValues(content)]);
  const [kdf, details] = required(derivation);
  const [cipherId, iv] = required(encryption);
  const [cipher, keyBytes] = required(CIPHERS[oidText(required(cipherId).content)]);
  if (oidText(required(kdf).content) !== PBKDF2)
    throw new RangeError("the file's key derivation is not known");
  const [salt, rounds, ...others] = derValues(required(details).content);
  const hmac = others.find(({ tag }) => tag === 0x30);
  const hash = hmac ? HMACS[oidText(required([...derValues(hmac.content)][0]).content)] : "sha1";
  const key = pbkdf2Sync(
    utf8(password),
    required(salt).content,
    numberOf(required(rounds)),
    keyBytes,
    required(hash),
  );
  return { cipher, key, iv: required(iv).content };
}

function oldKey(name: string, parameters: Uint8Array, password: string) {
  if (name !== OLD)
    throw new RangeError(
      "the file is encrypted with RC2 or another old cipher: export it again with AES or Triple DES",
    );
  const [salt, rounds] = derValues(parameters);
  const use = { hash: "sha1", salt: required(salt).content, rounds: numberOf(required(rounds)) } as const;
  const secret = passwordBytes(password);
  const key = deriveKey(secret, { ...use, purpose: 1, length: 24 });
  return { cipher: "des-ede3-cbc", key, iv: deriveKey(secret, { ...use, purpose: 2, length: 8 }) };
}

/** PBES2 with AES-256 and SHA-256, as OpenSSL 3 does. @returns AlgorithmIdentifier and encrypted data */
export function encrypted(data: Uint8Array, password: string): readonly [Uint8Array, Uint8Array] {
  const [salt, iv] = [randomBytes(SALT_BYTES), randomBytes(16)];
  const key = pbkdf2Sync(utf8(password), salt, ROUNDS, 32, "sha256");
  const cipher = createCipheriv("aes-256-cbc", key, iv);
  const derivation = sequence(octetString(salt), integer(ROUNDS), sequence(objectId(HMAC_SHA256), NULL));
  const parameters = sequence(
    sequence(objectId(PBKDF2), derivation),
    sequence(objectId(AES_256), octetString(iv)),
  );
  return [sequence(objectId(PBES2), parameters), concatBytes(cipher.update(data), cipher.final())];
}

/** UTF-16 with two zeros at its end. */
export function passwordBytes(password: string): Uint8Array {
  return Buffer.from(`${password}\0`, "utf16le").swap16();
}

interface Derivation {
  readonly hash: HashName;
  readonly salt: Uint8Array;
  readonly rounds: number;
  /** 1: a key, 2: an initialization vector, 3: a key of the HMAC. */
  readonly purpose: 1 | 2 | 3;
  readonly length: number;
}

/** RFC 7292 appendix B.2 */
function deriveKey(password: Uint8Array, { hash, salt, rounds, purpose, length }: Derivation): Uint8Array {
  const block = hash === "sha2-384" || hash === "sha2-512" ? 128 : 64;
  const input = concatBytes(stretched(salt, block), stretched(password, block));
  const made: Uint8Array[] = [];
  for (let bytes = 0; bytes < length; bytes += required(made.at(-1)).length) {
    let digest = digestOf(hash, concatBytes(new Uint8Array(block).fill(purpose), input));
    for (let round = 1; round < rounds; round++) digest = digestOf(hash, digest);
    made.push(digest);
    const added = stretched(digest, block).subarray(0, block);
    for (let at = 0; at < input.length; at += block) addTo(input.subarray(at, at + block), added);
  }
  return concatBytes(...made).slice(0, length);
}

/** Repeated up to a multiple of `block`. */
function stretched(bytes: Uint8Array, block: number): Uint8Array {
  const length = block * Math.ceil(bytes.length / block);
  return Uint8Array.from({ length }, (_, at) => bytes[at % bytes.length] ?? 0);
}

/** Adds two numbers plus one, at a fixed width. */
function addTo(number: Uint8Array, other: Uint8Array): void {
  let carry = 1;
  for (let at = number.length - 1; at >= 0; at--) {
    const sum = (number[at] ?? 0) + (other[at] ?? 0) + carry;
    number[at] = sum;
    carry = sum >> 8;
  }
}

/** Integrity MAC; it also lets a reader verify the password. */
export function macOf(
  content: Uint8Array,
  password: Uint8Array,
  use: Omit<Derivation, "purpose" | "length">,
): Uint8Array {
  const length = digestOf(use.hash, content).length;
  return hmacOf(use.hash, deriveKey(password, { ...use, purpose: 3, length }), content);
}

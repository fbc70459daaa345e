// PKCS #12 (RFC 7292): a private key with its certificates in one file, as Java and Windows take it.
import { concatBytes, sameBytes } from "#lib/base/bytes.ts";
import { AsymmetricKey } from "../asymmetric-key.ts";
import { digestOf, type HashName } from "../hash-function.ts";
import { randomBytes } from "../secure-random.ts";
import { derOf } from "../x509/ber.ts";
import { type DerValue, derValue, derValues, oidText } from "../x509/der.ts";
import { explicit, integer, NULL, objectId, octetString, sequence, setOf } from "../x509/write-der.ts";
import { decrypted, encrypted, macOf, numberOf, passwordBytes, ROUNDS, required } from "./encryption.ts";

export interface KeyStore {
  readonly key: AsymmetricKey | undefined;
  /** DER, leaf first. */
  readonly certificates: readonly Uint8Array[];
}

const DATA = "1.2.840.113549.1.7.1";
const ENCRYPTED_DATA = "1.2.840.113549.1.7.6";
const KEY = "1.2.840.113549.1.12.10.1.1";
const ENCRYPTED_KEY = "1.2.840.113549.1.12.10.1.2";
const CERTIFICATE = "1.2.840.113549.1.12.10.1.3";
const X509 = "1.2.840.113549.1.9.22.1";
const LOCAL_KEY_ID = "1.2.840.113549.1.9.21";
/** Java trusts only certificates that have it. */
const TRUSTED_USAGE = "2.16.840.1.113894.746875.1.1";
const ANY_USAGE = "2.5.29.37.0";
const SHA256 = "2.16.840.1.101.3.4.2.1";
const HASHES: Readonly<Record<string, HashName>> = {
  "1.3.14.3.2.26": "sha1",
  [SHA256]: "sha2-256",
  "2.16.840.1.101.3.4.2.2": "sha2-384",
  "2.16.840.1.101.3.4.2.3": "sha2-512",
};

const contentOf = (value: DerValue | undefined): Uint8Array => required(value).content;
const partsOf = (value: DerValue | undefined): readonly DerValue[] => [...derValues(contentOf(value))];

export const WRONG_PASSWORD = "the password is wrong";

/** @throws RangeError or OpenSSL's error when the file cannot be read with this password */
export function readKeyStore(file: Uint8Array, password: string): KeyStore {
  const [, info, mac] = partsOf(derValue(derOf(file)));
  const safe = dataOf(info);
  if (mac) checkPassword(safe, mac, password);
  const bags = partsOf(derValue(derOf(safe))).flatMap((part) => bagsOf(part, password));
  const keys = bags.filter(({ type }) => type === KEY || type === ENCRYPTED_KEY);
  const key = keys[0] && AsymmetricKey.ofSecret(keyIn(keys[0], password));
  const certificates = bags
    .filter(({ type }) => type === CERTIFICATE)
    .map(({ value }) => certificateIn(value));
  return { key, certificates };
}

/** The content of a ContentInfo of the type `data`. Long content may be chunked. */
function dataOf(info: DerValue | undefined): Uint8Array {
  const [type, inner] = partsOf(info);
  if (oidText(contentOf(type)) !== DATA) throw new RangeError("the file is not protected by a password");
  return octetsOf(derValue(contentOf(inner)));
}

function octetsOf({ tag, content }: DerValue): Uint8Array {
  return (tag & 0x20) === 0 ? content : concatBytes(...[...derValues(content)].map(octetsOf));
}

function checkPassword(safe: Uint8Array, mac: DerValue, password: string): void {
  const [info, salt, rounds] = partsOf(mac);
  const [algorithm, expected] = partsOf(info);
  const hash = HASHES[oidText(contentOf(partsOf(algorithm)[0]))];
  if (!hash) throw new RangeError("the file's checksum has an unknown form");
  const use = { hash, salt: contentOf(salt), rounds: rounds ? numberOf(rounds) : 1 };
  // Programs encode a missing password either as "" or as no bytes.
  const tried = password === "" ? [passwordBytes(""), new Uint8Array()] : [passwordBytes(password)];
  if (!tried.some((bytes) => sameBytes(macOf(safe, bytes, use), contentOf(expected))))
    throw new RangeError(WRONG_PASSWORD);
}

interface Bag {
  readonly type: string;
  readonly value: DerValue;
}

function bagsOf(part: DerValue, password: string): Bag[] {
  const [type, inner] = partsOf(part);
  const bags = oidText(contentOf(type)) === ENCRYPTED_DATA ? decryptedBags(inner, password) : dataOf(part);
  return partsOf(derValue(derOf(bags))).map((bag) => {
    const [id, value] = partsOf(bag);
    return { type: oidText(contentOf(id)), value: derValue(contentOf(value)) };
  });
}

function decryptedBags(inner: DerValue | undefined, password: string): Uint8Array {
  const [, info] = partsOf(derValue(contentOf(inner)));
  const [, algorithm, data] = partsOf(info);
  const { tag, content } = required(data);
  return decrypted(contentOf(algorithm), octetsOf({ tag, content }), password);
}

function keyIn({ type, value }: Bag, password: string): Uint8Array {
  if (type === KEY) return sequence(value.content);
  const [algorithm, data] = partsOf(value);
  return decrypted(contentOf(algorithm), contentOf(data), password);
}

function certificateIn(value: DerValue): Uint8Array {
  const [, certificate] = partsOf(value);
  return octetsOf(derValue(contentOf(certificate)));
}

/** Encrypts the key with AES-256. Without a key, the result is a trust store. */
export function writeKeyStore({ key, certificates }: KeyStore, password: string): Uint8Array {
  const [own = new Uint8Array()] = certificates;
  const ofKey = attribute(LOCAL_KEY_ID, octetString(digestOf("sha1", own)));
  const trusted = attribute(TRUSTED_USAGE, objectId(ANY_USAGE));
  const bags = certificates.map((certificate, at) => {
    const value = sequence(objectId(X509), explicit(0, octetString(certificate)));
    return bag(CERTIFICATE, value, key ? (at === 0 ? [ofKey] : []) : [trusted]);
  });
  const parts = [dataInfo(sequence(...bags))];
  if (key) {
    const [algorithm, data] = encrypted(key.toBytes().secret, password);
    parts.push(dataInfo(sequence(bag(ENCRYPTED_KEY, sequence(algorithm, octetString(data)), [ofKey]))));
  }
  const safe = sequence(...parts);
  const salt = randomBytes(16);
  const mac = macOf(safe, passwordBytes(password), { hash: "sha2-256", salt, rounds: ROUNDS });
  const digest = sequence(sequence(objectId(SHA256), NULL), octetString(mac));
  return sequence(integer(3), dataInfo(safe), sequence(digest, octetString(salt), integer(ROUNDS)));
}

const dataInfo = (content: Uint8Array): Uint8Array =>
  sequence(objectId(DATA), explicit(0, octetString(content)));

const attribute = (id: string, value: Uint8Array): Uint8Array => sequence(objectId(id), setOf(value));

function bag(type: string, value: Uint8Array, attributes: readonly Uint8Array[]): Uint8Array {
  return sequence(
    objectId(type),
    explicit(0, value),
    ...(attributes.length > 0 ? [setOf(...attributes)] : []),
  );
}

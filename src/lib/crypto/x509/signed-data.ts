// Verifies CMS (PKCS #7) signed messages (RFC 5652 §5).
import { hash, type KeyObject, verify } from "node:crypto";
import { concatBytes, sameBytes } from "#lib/base/bytes.ts";
import { derOf } from "./ber.ts";
import { type Certificate, hexOf } from "./certificate.ts";
import { type DerValue, derValue, derValues, oidText } from "./der.ts";
import { HASHES } from "./ocsp.ts";
import { TAGS, writeDer } from "./write-der.ts";

const SIGNED_DATA = "1.2.840.113549.1.7.2";
const MESSAGE_DIGEST = "1.2.840.113549.1.9.4";
const CONSTRUCTED = 0x20;
const ATTRIBUTES = 0xa0;
interface SignedMessage {
  readonly content: Uint8Array;
  /** DER of the issuer's name, without its tag, and the serial number: they name the certificate. */
  readonly issuer: Uint8Array;
  readonly serialNumber: string;
  readonly hash: string;
  /** Content of the signed attributes; `undefined`: the content itself is signed. */
  readonly attributes: Uint8Array | undefined;
  readonly signature: Uint8Array;
}

/** The content of a DER or BER message, if one of `trusted` signed it. Ignores embedded certificates. */
export function signedContent(message: Uint8Array, trusted: readonly Certificate[]): Uint8Array | undefined {
  let read: SignedMessage | undefined;
  try {
    read = readMessage(derOf(message));
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
  if (!read) return undefined;
  const { issuer, serialNumber, content } = read;
  const signer = trusted.find((one) => one.serialNumber === serialNumber && sameBytes(one.issuer, issuer));
  return signer && isSignedWith(read, signer.native.publicKey) ? content : undefined;
}

function isSignedWith(
  { content, hash: name, attributes, signature }: SignedMessage,
  key: KeyObject,
): boolean {
  const { asymmetricKeyType: type } = key;
  // Old AWS certificates have DSA keys, which sign nothing longer than a SHA-1 digest.
  if (type !== "dsa" && (type !== "rsa" || name === "sha1")) return false;
  if (!attributes) return verify(name, content, key, signature);
  const digest = digestIn(attributes);
  if (!digest || !sameBytes(digest, hash(name, content, "buffer"))) return false;
  return verify(name, writeDer(TAGS.set, attributes), key, signature);
}

function digestIn(attributes: Uint8Array): Uint8Array | undefined {
  for (const { content } of derValues(attributes)) {
    const [id, values] = derValues(content);
    if (id && values && oidText(id.content) === MESSAGE_DIGEST) return derValue(values.content).content;
  }
  return undefined;
}

function readMessage(der: Uint8Array): SignedMessage | undefined {
  const [type, wrapped] = derValues(derValue(der).content);
  if (!type || !wrapped || oidText(type.content) !== SIGNED_DATA) return undefined;
  const [, , inner, ...others] = derValues(derValue(wrapped.content).content);
  const [, holder] = derValues(inner?.content ?? new Uint8Array());
  const signers = others.at(-1);
  if (!holder || signers?.tag !== TAGS.set) return undefined;
  const [signer, another] = derValues(signers.content);
  if (!signer || another) return undefined;
  return { content: bytesOf(derValue(holder.content)), ...readSigner([...derValues(signer.content)]) };
}

function readSigner(fields: readonly DerValue[]): Omit<SignedMessage, "content"> {
  const [, name, digest, ...rest] = fields;
  const attributes = rest[0]?.tag === ATTRIBUTES ? rest.shift() : undefined;
  const [, signature] = rest;
  if (!name || !digest || !signature) throw new RangeError("a signer lacks a field");
  const [issuer, serial] = derValues(name.content);
  const known = HASHES[oidText(derValue(digest.content).content)];
  if (!issuer || !serial || !known) throw new RangeError("a signer is named, or hashes, in another way");
  return {
    issuer: issuer.content,
    serialNumber: hexOf(serial.content),
    hash: known,
    attributes: attributes?.content,
    signature: signature.content,
  };
}

/** An OCTET STRING may come in parts. */
function bytesOf({ tag, content }: DerValue): Uint8Array {
  if ((tag & CONSTRUCTED) === 0) return content;
  return concatBytes(...[...derValues(content)].map((part) => bytesOf(part)));
}

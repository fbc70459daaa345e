// Public keys of OpenSSH: the line of an `id_*.pub` file, and the bytes inside it (RFC 4253 §6.6, RFC 5656
// §3.1, RFC 8709 §4; keys on hardware: https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.u2f).
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { concatBytes, decodeBase64, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AsymmetricKey, CurveName } from "#lib/crypto/asymmetric-key.ts";
import { CURVES, pointOf } from "#lib/crypto/ecdsa/curve-point.ts";
import { ecNumbersOf, ecOfNumbers } from "#lib/crypto/ecdsa/ec-numbers.ts";
import { ed25519OfPublic, rawEd25519Public } from "#lib/crypto/ed25519.ts";
import { bigOf, bytesOf } from "#lib/crypto/modular.ts";
import { modulusBits, rsaOfPublicNumbers, rsaPublicNumbersOf } from "#lib/crypto/rsa/rsa-numbers.ts";

export type KeyFamily = "rsa" | "ecdsa" | "ed25519";

export interface SshPublicKey {
  /** Such as `ssh-ed25519`. */
  type: string;
  family: KeyFamily;
  bits: number;
  /** Type and numbers. */
  blob: Uint8Array;
}

/** OpenSSH's minimum, regardless of its configuration. */
const MIN_RSA_BITS = 1024;
const MAX_RSA_BITS = 16_384;
const ECDSA_CURVES: Readonly<Record<string, CurveName>> = {
  nistp256: "P-256",
  nistp384: "P-384",
  nistp521: "P-521",
};

export function curveSuffix(curve: CurveName): string {
  return `nistp${curve.slice(2)}`;
}

/** The length of the key type comes first, so every key begins with AAAA. Terminals break long lines. */
const CONTENT = /(?<!\S)AAAA[A-Za-z0-9+/]*(?:\n[A-Za-z0-9+/]+)*={0,2}(?!\S)/;
/** Key types have at most 64 characters (RFC 4251 §6). The bound keeps the search linear. */
const KEY_LINE = /(?:ssh|ecdsa|sk)-\S{1,64} +AAAA/g;

/**
 * Reads a key as `ssh-keygen` writes it, or its base64 part alone.
 * @throws VaultError invalid_request naming the field
 */
export function parsePublicKey(field: string, text: string): SshPublicKey {
  const lines = text.split(/[\r\n]+/).map((line) => line.trim());
  const given = lines.join("\n").trim();
  if (given === "") throwInvalid(`missing ${field}`);
  if ((given.match(KEY_LINE) ?? []).length > 1)
    throwInvalid(`${field} must contain one key, like ~/.ssh/id_ed25519.pub`);
  const blob = decodeBase64(CONTENT.exec(given)?.[0] ?? "");
  if (!blob || blob.length === 0)
    throwInvalid(`${field} is not an SSH public key: expected a line like "ssh-ed25519 AAAA…"`);
  return parseBlob(field, blob);
}

function parseBlob(field: string, blob: Uint8Array): SshPublicKey {
  try {
    const reader = new ByteReader(blob);
    const type = readText(reader);
    const known = knownKey(field, type, reader);
    if (reader.remaining > 0) throw new RangeError("there is text after the key");
    return { type, blob, ...known };
  } catch (error) {
    if (error instanceof Error && error.name === "VaultError") throw error;
    throwInvalid(`${field} is corrupt: copy the whole line of the .pub file`);
  }
}

function knownKey(field: string, type: string, reader: ByteReader): Pick<SshPublicKey, "family" | "bits"> {
  switch (type) {
    case "ssh-rsa":
      return { family: "rsa", bits: rsaBits(field, reader) };
    case "ssh-ed25519":
      ed25519OfPublic(readString(reader));
      return { family: "ed25519", bits: 256 };
    case "sk-ssh-ed25519@openssh.com":
      ed25519OfPublic(readString(reader));
      readString(reader);
      return { family: "ed25519", bits: 256 };
    case "ecdsa-sha2-nistp256":
    case "ecdsa-sha2-nistp384":
    case "ecdsa-sha2-nistp521":
      return { family: "ecdsa", bits: ecdsaBits(type, reader) };
    case "sk-ecdsa-sha2-nistp256@openssh.com": {
      const bits = ecdsaBits(type, reader);
      readString(reader);
      return { family: "ecdsa", bits };
    }
  }
  if (type.includes("-cert-v01@"))
    throwInvalid(`${field} is a certificate: send the key, whose file has no -cert in its name`);
  return throwInvalid(`${field} must be an RSA, ECDSA or Ed25519 key`);
}

function rsaBits(field: string, reader: ByteReader): number {
  const e = bigOf(readString(reader));
  const n = bigOf(readString(reader));
  const bits = modulusBits(rsaOfPublicNumbers({ n, e }));
  const isSound = e >= 3n && e % 2n === 1n && n % 2n === 1n;
  if (!isSound || bits < MIN_RSA_BITS || bits > MAX_RSA_BITS) {
    throwInvalid(
      `${field} is an RSA key that OpenSSH rejects: it must have ${MIN_RSA_BITS} to ${MAX_RSA_BITS} bits`,
    );
  }
  return bits;
}

function ecdsaBits(type: string, reader: ByteReader): number {
  const name = readText(reader);
  const curve = ECDSA_CURVES[name];
  if (!curve || !type.includes(name)) throw new RangeError("its curve does not match its type");
  readPoint(curve, readString(reader));
  return CURVES[curve].orderBits;
}

/** @throws if the bytes are not a point on the curve */
function readPoint(curve: CurveName, bytes: Uint8Array): AsymmetricKey {
  if (bytes[0] !== 4 || bytes.length !== 1 + 2 * CURVES[curve].bytes)
    throw new RangeError("no uncompressed point");
  return ecOfNumbers(curve, pointOf(bytes));
}

export function curveNamed(name: string): CurveName | undefined {
  return ECDSA_CURVES[name];
}

/** The bytes of a key that is stored here. */
export function publicBlob(key: AsymmetricKey): Uint8Array {
  const { kind } = key;
  switch (kind.type) {
    case "rsa": {
      const { n, e } = rsaPublicNumbersOf(key);
      return concatBytes(string("ssh-rsa"), mpint(e), mpint(n));
    }
    case "ec":
      return concatBytes(string(`ecdsa-sha2-${curveSuffix(kind.curve)}`), ecdsaPart(key, kind.curve));
    case "ed25519":
      return concatBytes(string("ssh-ed25519"), string(rawEd25519Public(key.toBytes())));
    case "mldsa":
    case "other":
      return throwInvalid("private_key must be an RSA, ECDSA or Ed25519 key");
  }
}

/** Curve and point. */
function ecdsaPart(key: AsymmetricKey, curve: CurveName): Uint8Array {
  const { x, y } = ecNumbersOf(key);
  const { bytes } = CURVES[curve];
  const point = concatBytes(Uint8Array.of(4), bytesOf(x, bytes), bytesOf(y, bytes));
  return concatBytes(string(curveSuffix(curve)), string(point));
}

/** As in `id_*.pub` and `authorized_keys`. */
export function publicLine(blob: Uint8Array): string {
  return `${readText(new ByteReader(blob))} ${encodeBase64(blob)}\n`;
}

export function string(content: Uint8Array | string): Uint8Array {
  const bytes = typeof content === "string" ? utf8(content) : content;
  return new ByteWriter(bytes.length + 4).u32(bytes.length).raw(bytes).finish();
}

/** A positive integer: its first bit is a zero. */
export function mpint(value: bigint): Uint8Array {
  const bits = value.toString(2).length;
  return string(bytesOf(value, Math.floor(bits / 8) + 1));
}

export function readString(reader: ByteReader): Uint8Array {
  return reader.raw(reader.u32());
}

export function readText(reader: ByteReader): string {
  return utf8Text(readString(reader));
}

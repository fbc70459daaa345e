// Keys of the common elliptic curves as DER (RFC 5480 §2, RFC 5915 §3), written from their numbers: OpenSSL's
// encoders take longer than generating the key or signing with it.

import { createECDH, createPublicKey, type KeyObject } from "node:crypto";
import { sameBytes } from "#lib/base/bytes.ts";
import { bitString, explicit, integer, objectId, octetString, sequence } from "./x509/write-der.ts";

const CURVE_IDS: Readonly<Record<string, string>> = {
  prime256v1: "1.2.840.10045.3.1.7",
  secp384r1: "1.3.132.0.34",
  secp521r1: "1.3.132.0.35",
};
/** By the length of a SubjectPublicKeyInfo with an uncompressed point. */
const PUBLIC_FORMS = new Map([
  [91, { namedCurve: "prime256v1", pointBytes: 65 }],
  [120, { namedCurve: "secp384r1", pointBytes: 97 }],
  [158, { namedCurve: "secp521r1", pointBytes: 133 }],
]);
const PUBLIC_KEY = "1.2.840.10045.2.1";
const UNCOMPRESSED = 0x04;

export interface EllipticNumbers {
  /** DER of the curve's name. */
  readonly curve: Uint8Array;
  readonly point: Uint8Array;
  /** Empty for a public half. */
  readonly secret: Uint8Array;
}

/** `undefined`: the key is of another type or curve. */
export function ellipticNumbers(key: KeyObject): EllipticNumbers | undefined {
  if (key.asymmetricKeyType !== "ec") return undefined;
  const id = CURVE_IDS[key.asymmetricKeyDetails?.namedCurve ?? ""];
  if (id === undefined) return undefined;
  const { x = "", y = "", d = "" } = key.export({ format: "jwk" });
  const [first, second, secret] = [x, y, d].map((text) => Buffer.from(text, "base64url"));
  if (!first || !second || !secret) return undefined;
  const point = Buffer.concat([Uint8Array.of(UNCOMPRESSED), first, second]);
  return { curve: objectId(id), point, secret };
}

/** Generates a key. @param curve OpenSSL's name. @returns `undefined` for an uncommon curve */
export function newEllipticNumbers(curve: string): EllipticNumbers | undefined {
  const id = CURVE_IDS[curve];
  if (id === undefined) return undefined;
  const pair = createECDH(curve);
  const point = pair.generateKeys();
  const number = pair.getPrivateKey();
  const secret = new Uint8Array((point.length - 1) / 2);
  secret.set(number, secret.length - number.length);
  return { curve: objectId(id), point, secret };
}

/** ECPrivateKey. */
export function ellipticSecretDer({ curve, point, secret }: EllipticNumbers): Uint8Array {
  return sequence(integer(1), octetString(secret), explicit(0, curve), explicit(1, bitString(point)));
}

/** SubjectPublicKeyInfo. */
export function ellipticPublicDer({ curve, point }: Omit<EllipticNumbers, "secret">): Uint8Array {
  return sequence(sequence(objectId(PUBLIC_KEY), curve), bitString(point));
}

/**
 * Reads a public key without OpenSSL's decoders.
 * @returns `undefined` unless `ellipticPublicDer` writes these bytes @throws if the point is not on the curve
 */
export function readEllipticPublicDer(der: Uint8Array): KeyObject | undefined {
  const form = PUBLIC_FORMS.get(der.length);
  if (!form) return undefined;
  const { namedCurve, pointBytes } = form;
  const point = der.subarray(-pointBytes);
  const curve = objectId(CURVE_IDS[namedCurve] ?? "");
  if (point[0] !== UNCOMPRESSED || !sameBytes(der, ellipticPublicDer({ curve, point }))) return undefined;
  return createPublicKey({ key: point, format: "raw-public", asymmetricKeyType: "ec", namedCurve });
}

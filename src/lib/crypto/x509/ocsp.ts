// OCSP requests and responses (RFC 6960), for both responder and client.
import { createHash } from "node:crypto";
import { sameBytes } from "#lib/base/bytes.ts";
import { hexOf } from "./certificate.ts";
import { derValue, derValues, oidText } from "./der.ts";
import { extension } from "./extensions.ts";
import { timeOf } from "./read-revocation-list.ts";
import { type Signature, type Signer, signed } from "./signer.ts";
import {
  explicit,
  generalizedTime,
  integer,
  NULL,
  objectId,
  octetString,
  sequence,
  TAGS,
  writeDer,
} from "./write-der.ts";

export const HASHES: Readonly<Record<string, string>> = {
  "1.3.14.3.2.26": "sha1",
  "2.16.840.1.101.3.4.2.1": "sha256",
  "2.16.840.1.101.3.4.2.2": "sha384",
  "2.16.840.1.101.3.4.2.3": "sha512",
};
const SHA1 = "1.3.14.3.2.26";
const NONCE = "1.3.6.1.5.5.7.48.1.2";
const BASIC_RESPONSE = "1.3.6.1.5.5.7.48.1.1";
const REQUEST_EXTENSIONS = 0xa2;
const RESPONSE_BYTES = 0xa0;

/** Names a certificate by digests of its issuer's name and key, and its serial number. */
export interface CertificateId {
  readonly hash: string;
  readonly issuerNameHash: Uint8Array;
  readonly issuerKeyHash: Uint8Array;
  /** Hexadecimal, without leading zeros. */
  readonly serialNumber: string;
  /** As in the request; the response echoes it. */
  readonly der: Uint8Array;
}

export interface OcspIssuer {
  /** DER of the name. */
  readonly name: Uint8Array;
  /** DER. */
  readonly publicKey: Uint8Array;
}

export function isIssuedBy(id: CertificateId, { name, publicKey }: OcspIssuer): boolean {
  const digest = (bytes: Uint8Array) => createHash(id.hash).update(bytes).digest();
  return (
    sameBytes(id.issuerNameHash, digest(name)) && sameBytes(id.issuerKeyHash, digest(keyBitsOf(publicKey)))
  );
}

function keyBitsOf(publicKey: Uint8Array): Uint8Array {
  const [, bits] = derValues(derValue(publicKey).content);
  return bits?.content.subarray(1) ?? new Uint8Array();
}

export interface OcspRequest {
  readonly certificates: readonly CertificateId[];
  /** The nonce extension's value; the response echoes it. */
  readonly nonce: Uint8Array | undefined;
}

/** `undefined`: the bytes are not a request. */
export function readOcspRequest(der: Uint8Array): OcspRequest | undefined {
  try {
    const fields = [...derValues(derValue(derValue(der).content).content)];
    const list = fields.find(({ tag }) => tag === TAGS.sequence);
    if (!list) return undefined;
    const extensions = fields.find(({ tag }) => tag === REQUEST_EXTENSIONS);
    const certificates = [...derValues(list.content)].map(({ content }) => idOf(derValue(content).content));
    return { certificates, nonce: extensions && nonceOf(derValue(extensions.content).content) };
  } catch {
    return undefined;
  }
}

/** @throws RangeError */
function idOf(content: Uint8Array): CertificateId {
  const [algorithm, name, key, serial] = derValues(content);
  const hash = algorithm && HASHES[oidText(derValue(algorithm.content).content)];
  if (!hash || !name || !key || !serial) throw new RangeError("a certificate is not named");
  return {
    hash,
    issuerNameHash: name.content,
    issuerKeyHash: key.content,
    serialNumber: hexOf(serial.content),
    der: sequence(content),
  };
}

function nonceOf(extensions: Uint8Array): Uint8Array | undefined {
  for (const { content } of derValues(extensions)) {
    const [oid, ...rest] = derValues(content);
    if (oid && oidText(oid.content) === NONCE) return rest.at(-1)?.content;
  }
  return undefined;
}

/** A request for one certificate. @param serialNumber big-endian. @returns DER */
export function writeOcspRequest({ name, publicKey }: OcspIssuer, serialNumber: Uint8Array): Uint8Array {
  const sha1 = (bytes: Uint8Array) => octetString(createHash("sha1").update(bytes).digest());
  const id = sequence(
    sequence(objectId(SHA1), NULL),
    sha1(name),
    sha1(keyBitsOf(publicKey)),
    integer(serialNumber),
  );
  return sequence(sequence(sequence(sequence(id))));
}

export type CertificateStatus =
  | { readonly kind: "good" }
  | { readonly kind: "revoked"; readonly atMs: number; readonly reason?: number }
  | { readonly kind: "unknown" };

interface StatusOf {
  readonly id: CertificateId;
  readonly status: CertificateStatus;
}

export interface OcspResponseContent {
  readonly statuses: readonly StatusOf[];
  /** SHA-1 of the responder's key. */
  readonly responderKeyId: Uint8Array;
  readonly thisUpdateMs: number;
  /** Absent if newer information is always available. */
  readonly nextUpdateMs: number | undefined;
  readonly nonce: Uint8Array | undefined;
}

/** Signs as the issuer. Omits its certificate, which Go would mistake for a delegate's. @returns DER */
export async function signOcspResponse(response: OcspResponseContent, signer: Signer): Promise<Uint8Array> {
  const { statuses, responderKeyId, thisUpdateMs, nextUpdateMs, nonce } = response;
  const next = nextUpdateMs === undefined ? [] : [explicit(0, generalizedTime(nextUpdateMs))];
  const singles = statuses.map(({ id, status }) =>
    sequence(id.der, statusDer(status), generalizedTime(thisUpdateMs), ...next),
  );
  const body = sequence(
    explicit(2, octetString(responderKeyId)),
    generalizedTime(thisUpdateMs),
    sequence(...singles),
    ...(nonce ? [explicit(1, sequence(extension(NONCE, nonce)))] : []),
  );
  const bytes = sequence(objectId(BASIC_RESPONSE), octetString(await signed(signer, body)));
  return sequence(integer(0, TAGS.enumerated), explicit(0, bytes));
}

function statusDer(status: CertificateStatus): Uint8Array {
  switch (status.kind) {
    case "good":
      return writeDer(0x80);
    case "unknown":
      return writeDer(0x82);
    case "revoked": {
      const reason = status.reason ? [explicit(0, integer(status.reason, TAGS.enumerated))] : [];
      return writeDer(0xa1, generalizedTime(status.atMs), ...reason);
    }
  }
}

const FAILURES = { malformed: 1, internal: 2, later: 3, unauthorized: 6 } as const;

/** A response without a signature (§4.2.1). */
export function ocspFailure(failure: keyof typeof FAILURES): Uint8Array {
  return sequence(integer(FAILURES[failure], TAGS.enumerated));
}

/** Untrusted until its signature is verified. */
export interface OcspResponse {
  readonly statuses: readonly (StatusOf & {
    readonly thisUpdateMs: number;
    readonly nextUpdateMs: number | undefined;
  })[];
  /** For `isSignedBy`. */
  readonly signature: Signature;
  /** DER of the certificates that the responder sent. */
  readonly certificates: readonly Uint8Array[];
}

/** `undefined` for a malformed or unsuccessful response. */
export function readOcspResponse(der: Uint8Array): OcspResponse | undefined {
  try {
    const [status, bytes] = derValues(derValue(der).content);
    if (status?.content[0] !== 0 || bytes?.tag !== RESPONSE_BYTES) return undefined;
    const [type, response] = derValues(derValue(bytes.content).content);
    if (!type || !response || oidText(type.content) !== BASIC_RESPONSE) return undefined;
    return basicResponse(derValue(response.content).content);
  } catch {
    return undefined;
  }
}

/** @throws RangeError */
function basicResponse(content: Uint8Array): OcspResponse {
  const [body, algorithm, bits, sent] = derValues(content);
  if (!body || !algorithm || !bits) throw new RangeError("an answer lacks a field");
  const singles = [...derValues(body.content)].find(({ tag }) => tag === TAGS.sequence);
  return {
    statuses: [...derValues(singles?.content ?? new Uint8Array())].map(({ content: one }) => statusOf(one)),
    signature: {
      body: writeDer(body.tag, body.content),
      algorithm: algorithm.content,
      bytes: bits.content.subarray(1),
    },
    certificates: sent
      ? [...derValues(derValue(sent.content).content)].map(({ tag, content: one }) => writeDer(tag, one))
      : [],
  };
}

function statusOf(single: Uint8Array): OcspResponse["statuses"][number] {
  const [id, status, thisUpdate, next] = derValues(single);
  const thisUpdateMs = thisUpdate && timeOf(thisUpdate);
  if (!id || !status || thisUpdateMs === undefined) throw new RangeError("a status lacks a field");
  return {
    id: idOf(id.content),
    status: readStatus(status.tag, status.content),
    thisUpdateMs,
    nextUpdateMs: next?.tag === 0xa0 ? timeOf(derValue(next.content)) : undefined,
  };
}

function readStatus(tag: number, content: Uint8Array): CertificateStatus {
  if (tag === 0x80) return { kind: "good" };
  if (tag !== 0xa1) return { kind: "unknown" };
  const [at, reason] = derValues(content);
  const atMs = at && timeOf(at);
  if (atMs === undefined) throw new RangeError("a revocation lacks its time");
  const code = reason && derValue(reason.content).content[0];
  return { kind: "revoked", atMs, ...(code !== undefined && { reason: code }) };
}

// Reads CRLs (RFC 5280 §5), with everything needed to verify them.
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { type Extension, hexOf, readExtensions } from "./certificate.ts";
import { type DerValue, derText, derValue, derValues } from "./der.ts";
import type { Signature } from "./signer.ts";
import { writeDer } from "./write-der.ts";

export interface RevocationList {
  /** DER, without the outer tag, of the issuer's name: as in `Certificate`. */
  readonly issuer: Uint8Array;
  readonly thisUpdateMs: number;
  /** Absent if the CRL has no expiry. */
  readonly nextUpdateMs: number | undefined;
  readonly extensions: readonly Extension[];
  /** For `isSignedBy`. */
  readonly signature: Signature;
  entries(): Iterable<ReadEntry>;
  /** Serial numbers of all entries, without leading zeros: much quicker where nothing else matters. */
  serials(): Iterable<Uint8Array>;
}

interface ReadEntry {
  /** Hexadecimal, without leading zeros. */
  readonly serialNumber: string;
  readonly revokedAtMs: number;
  readonly der: Uint8Array;
}

const INTEGER = 0x02;
const SEQUENCE = 0x30;
const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const EXTENSION_LIST = 0xa0;

/** @param source PEM or DER. @returns `undefined` unless it holds exactly one CRL */
export function readRevocationList(source: string | Uint8Array): RevocationList | undefined {
  const lists = readRevocationLists(source);
  return lists.length === 1 ? lists[0] : undefined;
}

/** All CRLs in PEM, DER or base64 input; none if any is unreadable. */
export function readRevocationLists(source: string | Uint8Array): RevocationList[] {
  const lists = readPem(source).filter(({ label }) => label.endsWith("CRL"));
  const bytes = typeof source === "string" ? decodeBase64(source.replaceAll(/\s/g, "")) : source;
  const ders = lists.length > 0 ? lists.map(({ der }) => der) : [bytes];
  try {
    return ders.map((der) => listOf(der ?? EMPTY_BYTES));
  } catch {
    return [];
  }
}

function listOf(der: Uint8Array): RevocationList {
  const [body, algorithm, bits] = derValues(derValue(der).content);
  if (!body || !algorithm || !bits) throw new RangeError("a revocation list lacks a field");
  const fields = [...derValues(body.content)];
  if (fields[0]?.tag === INTEGER) fields.shift();
  const [, issuer, thisUpdate, ...rest] = fields;
  const thisUpdateMs = thisUpdate && timeOf(thisUpdate);
  if (!issuer || thisUpdateMs === undefined) throw new RangeError("a revocation list lacks a field");
  const revoked = rest.find(({ tag }) => tag === SEQUENCE);
  const entries = revoked?.content ?? new Uint8Array();
  const extensions = rest.find(({ tag }) => tag === EXTENSION_LIST);
  return {
    issuer: issuer.content,
    thisUpdateMs,
    nextUpdateMs: rest[0] && timeOf(rest[0]),
    extensions: extensions ? readExtensions(derValue(extensions.content).content) : [],
    signature: {
      body: writeDer(body.tag, body.content),
      algorithm: algorithm.content,
      bytes: bits.content.subarray(1),
    },
    entries: () => entriesOf(entries),
    serials: () => serialsOf(entries),
  };
}

function* serialsOf(list: Uint8Array): Generator<Uint8Array, void> {
  for (const { content } of derValues(list)) {
    const serial = derValue(content).content;
    const first = serial.findIndex((byte) => byte !== 0);
    yield first < 0 ? serial.subarray(-1) : serial.subarray(first);
  }
}

function* entriesOf(list: Uint8Array): Generator<ReadEntry, void> {
  for (const { tag, content } of derValues(list)) {
    const [serial, at] = derValues(content);
    const revokedAtMs = at && timeOf(at);
    if (!serial || revokedAtMs === undefined) throw new RangeError("an entry lacks a field");
    yield { serialNumber: hexOf(serial.content), revokedAtMs, der: writeDer(tag, content) };
  }
}

/** Unix time in milliseconds; `undefined` if the value is not a certificate time (§4.1.2.5). */
export function timeOf({ tag, content }: DerValue): number | undefined {
  if (tag !== UTC_TIME && tag !== GENERALIZED_TIME) return undefined;
  const digits = derText({ tag: 22, content }) ?? "";
  const full =
    tag === GENERALIZED_TIME ? digits : `${Number(digits.slice(0, 2)) < 50 ? "20" : "19"}${digits}`;
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/.exec(full) ?? [];
  const ms = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(ms) ? undefined : ms;
}

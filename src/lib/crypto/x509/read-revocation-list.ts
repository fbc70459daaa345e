// Reads CRLs (RFC 5280 §5), with everything needed to verify them.
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { type Extension, hexOf, readExtensions } from "./certificate.ts";
import { type DerValue, derText, derValue, derValues } from "./der.ts";
import { DerBudget } from "./der-budget.ts";
import type { Signature } from "./signer.ts";
import { MAX_SERIAL_BYTES } from "./submitted-certificates.ts";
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
const LONG_LENGTHS: readonly number[] = [0x81, 0x82, 0x83, 0x84];
const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const EXTENSION_LIST = 0xa0;

/** @param source PEM or DER. @returns `undefined` unless it holds exactly one CRL */
export function readRevocationList(source: string | Uint8Array): RevocationList | undefined {
  const lists = readRevocationLists(source);
  return lists.length === 1 ? lists[0] : undefined;
}

/**
 * All CRLs in PEM, DER or base64 input; none if any is unreadable.
 * @param field names the input in errors. @throws VaultError invalid_request above a limit
 */
export function readRevocationLists(
  source: string | Uint8Array,
  field = "CRL",
  budget = new DerBudget(),
): RevocationList[] {
  // Searching megabytes of DER for PEM would block the thread.
  const isDer = typeof source !== "string" && isLongDer(source);
  const lists = (isDer ? [] : readPem(source)).filter(({ label }) => label.endsWith("CRL"));
  const bytes = () => (typeof source === "string" ? decodeBase64(source.replaceAll(/\s/g, "")) : source);
  const ders = lists.length > 0 ? lists.map(({ der }) => der) : [bytes()];
  budget.addBlocks(field, ders.length);
  try {
    return ders.flatMap((der) => listsOf(der ?? EMPTY_BYTES, field, budget));
  } catch (error) {
    if (error instanceof VaultError) throw error;
    return [];
  }
}

/** No text starts with these bytes. */
export function isLongDer(source: Uint8Array): boolean {
  return source[0] === SEQUENCE && LONG_LENGTHS.includes(source[1] ?? 0);
}

const MAX_PADDING_BYTES = 4096;
const SPACE = 0x20;

/** Reads concatenated CRLs: ignoring data after the first one would admit revoked certificates. */
function listsOf(der: Uint8Array, field: string, budget: DerBudget): RevocationList[] {
  const lists: RevocationList[] = [];
  for (let rest = der; ; budget.addBlocks(field, 1)) {
    const list = derValue(rest);
    lists.push(listOf(list, field, budget));
    rest = rest.subarray(endOf(list, rest));
    if (rest.length <= MAX_PADDING_BYTES && rest.every((byte) => byte <= SPACE)) return lists;
  }
}

/** The offset after a value in the bytes that it was read from. */
function endOf({ content }: DerValue, source: Uint8Array): number {
  return content.byteOffset - source.byteOffset + content.length;
}

/** TBSCertList has at most this many. */
const MAX_FIELDS = 7;

/** Entries do not count toward the budget: there can be millions, and callers read them in slices. */
function listOf({ content }: DerValue, field: string, budget: DerBudget): RevocationList {
  const [body, algorithm, bits] = derValues(content);
  if (!body || !algorithm || !bits) throw new RangeError("a revocation list lacks a field");
  const fields = [...derValues(body.content).take(MAX_FIELDS)];
  if (fields[0]?.tag === INTEGER) fields.shift();
  const [, issuer, thisUpdate, ...rest] = fields;
  const thisUpdateMs = thisUpdate && timeOf(thisUpdate);
  if (!issuer || thisUpdateMs === undefined) throw new RangeError("a revocation list lacks a field");
  const revoked = rest.find(({ tag }) => tag === SEQUENCE);
  const entries = revoked?.content ?? new Uint8Array();
  const extensions = rest.find(({ tag }) => tag === EXTENSION_LIST);
  budget.addDer(field, algorithm.content);
  if (extensions) budget.addDer(field, extensions.content);
  return {
    issuer: issuer.content,
    thisUpdateMs,
    nextUpdateMs: rest[0] && timeOf(rest[0]),
    extensions: extensions ? readExtensions(derValue(extensions.content).content) : [],
    signature: {
      body: content.subarray(0, endOf(body, content)),
      algorithm: algorithm.content,
      bytes: bits.content.subarray(1),
    },
    entries: () => entriesOf(entries, field),
    serials: () => serialsOf(entries, field),
  };
}

function limitedSerial(serial: Uint8Array, field: string): Uint8Array {
  if (serial.length > MAX_SERIAL_BYTES)
    throwInvalid(`${field}: a serial number is longer than ${MAX_SERIAL_BYTES} bytes`);
  return serial;
}

function* serialsOf(list: Uint8Array, field: string): Generator<Uint8Array, void> {
  for (const { content } of derValues(list)) {
    const serial = limitedSerial(derValue(content).content, field);
    const first = serial.findIndex((byte) => byte !== 0);
    yield first < 0 ? serial.subarray(-1) : serial.subarray(first);
  }
}

function* entriesOf(list: Uint8Array, field: string): Generator<ReadEntry, void> {
  for (const { tag, content } of derValues(list)) {
    const [serial, at] = derValues(content);
    const revokedAtMs = at && timeOf(at);
    if (!serial || revokedAtMs === undefined) throw new RangeError("an entry lacks a field");
    yield {
      serialNumber: hexOf(limitedSerial(serial.content, field)),
      revokedAtMs,
      der: writeDer(tag, content),
    };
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

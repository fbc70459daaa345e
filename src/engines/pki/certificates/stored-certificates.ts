// Issued certificates, indexed by serial number and by expiration.
import { encodeHex, utf8, utf8Text } from "#lib/base/bytes.ts";
import { bytesCodec, jsonRecord } from "#sdk/logical/record.ts";
import type { Caller } from "#sdk/logical/request.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export interface StoredCertificate {
  /** Id of the issuer; "": it is not an issuer of this mount. */
  readonly issuerId: string;
  readonly der: Uint8Array;
}

/** Details shown in the list of expiring certificates. */
export interface Requester {
  readonly common_name: string;
  readonly role: string;
  /** Display name of the token, or the ACME account. */
  readonly requested_by: string;
  readonly entity_id: string;
}

const CERTIFICATES = "cert/";
const ENDS = "end/";
const ID_BYTES = 36;

const certificateRecord = bytesCodec<StoredCertificate>("pki-certificate", 1, {
  encode: (out, { issuerId, der }) => out.raw(utf8(issuerId.padEnd(ID_BYTES))).raw(der),
  decode: (content) => ({
    issuerId: utf8Text(content.subarray(0, ID_BYTES)).trim(),
    der: content.subarray(ID_BYTES),
  }),
});
const requesterRecord = jsonRecord<Requester>("pki-holder", 1);

/** @param serial hexadecimal, here as in all functions below */
export function findCertificate(storage: ReadStorageView, serial: string): StoredCertificate | undefined {
  return storage.read(certificateRecord, CERTIFICATES + serialKey(serial));
}

/** @param role "" for the certificate of a CA, which has none */
export function requesterFor(
  caller: Caller | undefined,
  { commonName, role }: { readonly commonName: string; readonly role: string },
): Requester {
  return {
    common_name: commonName,
    role,
    requested_by: caller?.displayName ?? "",
    entity_id: caller?.entityId ?? "",
  };
}

export interface NewCertificate extends StoredCertificate {
  readonly serial: string;
  readonly notAfterMs: number;
  readonly holder: Requester;
}

export function storeCertificate(storage: StorageView, certificate: NewCertificate): void {
  const { serial, notAfterMs, holder, issuerId, der } = certificate;
  storage.write(certificateRecord, CERTIFICATES + serialKey(serial), { issuerId, der });
  storage.write(requesterRecord, ENDS + endKey(notAfterMs, serial), holder);
}

export function deleteCertificate(storage: StorageView, serial: string, notAfterMs: number): void {
  storage.delete(CERTIFICATES + serialKey(serial));
  storage.delete(ENDS + endKey(notAfterMs, serial));
}

/** Stored names of serial numbers. */
export function listCertificates(storage: ReadStorageView, options?: ListOptions): Promise<string[]> {
  return storage.list(CERTIFICATES, options);
}

const SECOND_DIGITS = 12;

/** Sorts by time: seconds since the epoch, then the serial number. */
function endKey(notAfterMs: number, serial = ""): string {
  const seconds = String(Math.max(0, Math.floor(notAfterMs / 1000))).padStart(SECOND_DIGITS, "0");
  return `${seconds}-${serial.replace(/^0+/, "")}`;
}

export interface ExpiryEntry {
  readonly key: string;
  readonly serial: string;
  readonly notAfterMs: number;
}

export interface ExpiryRange {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly limit: number;
  /** The last certificate of the previous page, which expires at `fromMs`. */
  readonly afterSerial?: string;
}

/** Certificates that expire within a period, earliest first. */
export async function listExpiring(storage: ReadStorageView, range: ExpiryRange): Promise<ExpiryEntry[]> {
  const { fromMs, untilMs, limit, afterSerial } = range;
  const keys = await storage.list(ENDS, { after: endKey(fromMs, afterSerial), limit });
  return keys
    .map((key) => ({
      key,
      serial: key.slice(SECOND_DIGITS + 1),
      notAfterMs: Number(key.slice(0, SECOND_DIGITS)) * 1000,
    }))
    .filter(({ notAfterMs }) => notAfterMs <= untilMs);
}

export function requesterOf(storage: ReadStorageView, { key }: ExpiryEntry): Requester | undefined {
  return storage.read(requesterRecord, ENDS + key);
}

/** Normalizes 17:a4:… or 17-a4-… to lowercase hex without leading zeros. `undefined`: invalid. */
export function plainSerial(text: string): string | undefined {
  const digits = text.trim().replaceAll(/[:-]/g, "").toLowerCase();
  if (!/^[0-9a-f]{1,64}$/.test(digits)) return undefined;
  return digits.replace(/^0+(?=.)/, "");
}

/** Two digits for each byte. */
function wholeBytes(serial: string): string {
  return serial.length % 2 === 0 ? serial : `0${serial}`;
}

export function serialBytes(serial: string): Uint8Array {
  return Uint8Array.fromHex(wholeBytes(serial));
}

export function serialWithColons(serial: string): string {
  return (wholeBytes(serial).match(/../g) ?? []).join(":");
}

/** Key IDs use the same format as serial numbers. */
export function keyIdWithColons(keyId: Uint8Array): string {
  return keyId.length === 0 ? "" : serialWithColons(encodeHex(keyId));
}

/** A storage key without colons. Numbers of equal length sort in order. */
export function serialKey(serial: string): string {
  return serialWithColons(serial).replaceAll(":", "-");
}

/** The serial number of a record's name, with colons. */
export function serialOfKey(key: string): string {
  return key.replaceAll("-", ":");
}

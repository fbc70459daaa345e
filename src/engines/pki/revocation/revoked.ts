// Revocations, by serial number and by CA in time order for CRLs. A revocation writes three small records and
// reads none that another one writes, so concurrent revocations do not conflict.
import { encodeHex } from "#lib/base/bytes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { keyIdOfCa } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { serialKey } from "../certificates/stored-certificates.ts";

export interface Revocation {
  readonly revokedAtMs: number;
  /** "": the issuer is not one of this mount any more. */
  readonly issuerId: string;
  /** The CA that has signed the certificate (`caIdsOf`). */
  readonly caId: string;
  readonly notAfterMs: number;
  /** As in RFC 5280 §5.3.1; 0: not given. */
  readonly reason: number;
  /** Name of the entry in the CA's list. */
  readonly entry: string;
}

export interface RevokedName {
  /** Log time of the revocation. */
  readonly atMs: number;
  /** Hexadecimal. */
  readonly serial: string;
  readonly revokedAtMs: number;
  readonly reason: number;
}

const REVOKED = "revoked/";
const ENTRIES = "crl/";
const LATEST = "crl-latest/";
const TIDIED = "crl-tidied/";
const TIME_DIGITS = 15;

const revocationRecord = jsonRecord<Revocation>("pki-revocation", 1);
/** The storage key holds everything that a CRL needs. */
const entryRecord = jsonRecord<Record<string, never>>("pki-revoked-entry", 1);
const latestRecord = jsonRecord<{ entry: string; atMs: number }>("pki-latest-revocation", 1);

const tidiedRecord = jsonRecord<{ atMs: number }>("pki-crl-tidied", 1);

/** Certificates with the same subject and key are one CA, with one CRL. */
export function caIdOf({ subject, publicKey }: Certificate): string {
  return idOf(subject, publicKey);
}

/** Id of a CA that the mount does not have, as its certificates name it. */
export function absentCaIdOf({ issuer, authorityKeyId }: Certificate): string {
  return idOf(issuer, authorityKeyId);
}

/** Both ids of a CA: it may have been absent when a certificate was revoked. */
export function caIdsOf(certificate: Certificate): readonly [string, string] {
  return [caIdOf(certificate), idOf(certificate.subject, keyIdOfCa(certificate))];
}

function idOf(...parts: readonly Uint8Array[]): string {
  return encodeHex(sha256(sequence(...parts))).slice(0, 32);
}

/** Ids of all CAs that have ever had a revoked certificate. */
export function listCas(storage: ReadStorageView): Promise<string[]> {
  return storage.list(LATEST);
}

/** @param serial hexadecimal, here as in all functions below */
export function findRevocation(storage: ReadStorageView, serial: string): Revocation | undefined {
  return storage.read(revocationRecord, REVOKED + serialKey(serial));
}

export interface NewRevocation {
  readonly serial: string;
  readonly issuerId: string;
  readonly caId: string;
  readonly notAfterMs: number;
  readonly revokedAtMs: number;
  readonly reason: number;
}

/** @param atMs log time */
export function writeRevocation(storage: StorageView, revocation: NewRevocation, atMs: number): void {
  const { serial, caId, revokedAtMs, reason, issuerId, notAfterMs } = revocation;
  const entry = `${entryBefore(atMs)}.${Math.floor(revokedAtMs / 1000)}.${reason}.${serial}`;
  storage.write(revocationRecord, REVOKED + serialKey(serial), {
    revokedAtMs,
    issuerId,
    caId,
    notAfterMs,
    reason,
    entry,
  });
  storage.write(entryRecord, `${ENTRIES}${caId}/${entry}`, {});
  noteChange(storage, caId, { entry, atMs });
}

function noteChange(storage: StorageView, caId: string, change: { entry: string; atMs: number }): void {
  storage.write(latestRecord, LATEST + caId, change);
}

/** An expired certificate needs no entry any more (RFC 5280 §3.3). @param atMs log time */
export function forgetRevocation(storage: StorageView, serial: string, atMs: number): void {
  const revocation = findRevocation(storage, serial);
  if (!revocation) return;
  const { caId, entry } = revocation;
  storage.delete(REVOKED + serialKey(serial));
  storage.delete(`${ENTRIES}${caId}/${entry}`);
  noteChange(storage, caId, { entry: `-${entry}`, atMs });
  noteRemoval(storage, caId, atMs);
}

/** Entries were removed or renamed, so CRLs must be rebuilt. */
export function noteRemoval(storage: StorageView, caId: string, atMs: number): void {
  storage.write(tidiedRecord, TIDIED + caId, { atMs });
}

/** When entries were last removed. */
export function lastTidied(storage: ReadStorageView, caId: string): number {
  return storage.read(tidiedRecord, TIDIED + caId)?.atMs ?? 0;
}

/** When the CA's CRL last changed, and a string that differs after each change. */
export function latestChange(storage: ReadStorageView, caId: string): { entry: string; atMs: number } {
  return storage.read(latestRecord, LATEST + caId) ?? { entry: "", atMs: 0 };
}

/** Stored names of serial numbers. */
export function listRevoked(storage: ReadStorageView, options?: ListOptions): Promise<string[]> {
  return storage.list(REVOKED, options);
}

/** Names of entries in the order of time. @param after a name, or `entryBefore` */
export function listEntries(
  storage: ReadStorageView,
  caId: string,
  after: string,
  limit: number,
): Promise<string[]> {
  return storage.list(`${ENTRIES}${caId}/`, { after, limit });
}

/** The time prefix of entry names. It sorts before all entries of this time or later. */
export function entryBefore(atMs: number): string {
  return String(Math.max(0, Math.floor(atMs))).padStart(TIME_DIGITS, "0");
}

export function readEntryName(name: string): RevokedName {
  const [at, revoked, reason, serial = ""] = name.split(".");
  return { atMs: Number(at), revokedAtMs: Number(revoked) * 1000, reason: Number(reason), serial };
}

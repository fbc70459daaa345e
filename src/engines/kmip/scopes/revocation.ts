// Revokes client certificates: those that the mount issued, and those of imported CAs.
import { concatBytes, EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type Certificate, readCertificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import { isVersion1Root, MAX_CHAIN_LENGTH } from "#lib/crypto/x509/trusted-chain.ts";
import { findInSlices } from "#sdk/framework/time-slices.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { holderOf, isSameHolder, readImports } from "../certificates/authorities.ts";
import { type Credential, decimalSerial, readCredential, writeCredential } from "./credentials.ts";
import type { RoleName } from "./role.ts";

const revokedRecord = bytesRecord("kmip-revoked", 1);

/**
 * Not a hash of the whole certificate: its holder can alter an ECDSA signature and keep it valid. A CA's
 * serial number is omitted, because its clients can send any of its renewed certificates.
 */
function folderOf(certificate: Certificate, isCa = mayBeCa(certificate)): string {
  return `revoked/${sha256(`${holderOf(certificate)},${isCa ? "" : certificate.serialNumber}`).toHex()}/`;
}

/** A revoked CA may be renewed as a device. */
function foldersOf(certificate: Certificate): string[] {
  return [folderOf(certificate, true), ...(mayBeCa(certificate) ? [] : [folderOf(certificate, false)])];
}

/**
 * The record's value is the signer's certificate.
 * @param signer keeps another CA from revoking a copy of the fields. Absent if the holder is imported: its
 * import proves the owner, and chains stop there
 */
function keyOf(folder: string, signer?: Certificate): string {
  return folder + (signer ? sha256(signer.publicKey).toHex() : "imported");
}

/** Decides both what a revocation covers and which permissions it needs. */
export const mayBeCa = (one: Certificate): boolean => one.isCa || isVersion1Root(one);

export const isSignedBy = ({ native }: Certificate, signer: Certificate): boolean =>
  native.verify(signer.native.publicKey);

/** The key of records that name no signer. They are read, but not written. */
function unboundKeyOf({ issuer, serialNumber, publicKey }: Certificate): string {
  return `revoked/${sha256(concatBytes(issuer, utf8(serialNumber), publicKey)).toHex()}`;
}

/** @param chain validated, from the client's certificate to an imported one */
export function isRevoked(cachedStorage: ReadStorageView, chain: readonly Certificate[]): boolean {
  return chain.some((one, at) => {
    const keys = foldersOf(one).flatMap((folder) => [keyOf(folder), keyOf(folder, chain[at + 1])]);
    return [...keys, unboundKeyOf(one)].some((key) => cachedStorage.has(key));
  });
}

/** For a certificate without a chain, such as one that is about to be imported. */
export async function isRevokedAlone(
  cachedStorage: ReadStorageView,
  certificate: Certificate,
): Promise<boolean> {
  if (isRevoked(cachedStorage, [certificate])) return true;
  for (const folder of foldersOf(certificate)) {
    const found = await findInSlices(await cachedStorage.list(folder), (name) => {
      const signer = readCertificate(cachedStorage.read(revokedRecord, folder + name) ?? EMPTY_BYTES);
      return signer !== undefined && isSignedBy(certificate, signer);
    });
    if (found !== undefined) return true;
  }
  return false;
}

/** Each import is a trust anchor, so the revocation of a CA above it does not apply to it. */
export async function hasTrustedImportsBelow(
  cachedStorage: ReadStorageView,
  ca: Certificate,
): Promise<boolean> {
  if (!mayBeCa(ca)) return false;
  const isIssued = (one?: Certificate): boolean =>
    one?.native.checkIssued(ca.native) === true && isSignedBy(one, ca);
  const found = await findInSlices(
    await readImports(cachedStorage),
    ({ certificate, pem }) =>
      !isSameHolder(certificate, ca) &&
      !isRevoked(cachedStorage, [certificate]) &&
      readCertificates(pem).slice(0, MAX_CHAIN_LENGTH).some(isIssued),
  );
  return found !== undefined;
}

/** The record stays until the certificate expires, without a role, so that a repeated request succeeds. */
export function revokeIssued(cachedStorage: StorageView, serial: string, credential: Credential): void {
  const { scope, role } = credential;
  cachedStorage.noteTarget("serial_number", serial);
  writeCredential(cachedStorage, serial, {
    ...credential,
    scope: "",
    role: "",
    revokedFrom: { scope, role },
  });
}

/** @param signer as for `keyOf` */
export function revokeImported(
  cachedStorage: StorageView,
  certificate: Certificate,
  signer: Certificate | undefined,
  owner: RoleName,
): void {
  cachedStorage.write(revokedRecord, keyOf(folderOf(certificate), signer), signer?.der ?? EMPTY_BYTES);
  // The certificate also becomes a revoked credential.
  const serial = decimalSerial(certificate);
  cachedStorage.noteTarget("serial_number", serial);
  if (readCredential(cachedStorage, serial)) return;
  const pem = pemOf("CERTIFICATE", certificate.der);
  revokeIssued(cachedStorage, serial, {
    ...owner,
    certificate: pem,
    issuer: "",
    endMs: certificate.notAfterMs,
  });
}

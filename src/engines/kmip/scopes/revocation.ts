// Revokes client certificates: those that the mount issued, and those of imported CAs.
import { assert } from "#lib/base/assert.ts";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { isSameHolder } from "../certificates/authorities.ts";
import { type Credential, decimalSerial, readCredential, writeCredential } from "./credentials.ts";
import type { RoleName } from "./role.ts";

const revokedRecord = bytesRecord("kmip-revoked", 1);

/**
 * Not a hash of the whole certificate: its holder can alter an ECDSA signature and keep it valid. A CA's
 * serial number is omitted, because its clients can send any of its renewed certificates.
 * @param signer keeps another CA from revoking a copy of these fields. Absent for the imported certificate
 */
function keyOf({ subject, publicKey, serialNumber, isCa }: Certificate, signer?: Certificate): string {
  const parts = [signer?.publicKey.toHex(), subject.toHex(), publicKey.toHex(), isCa ? "" : serialNumber];
  return `revoked/${sha256(parts.join()).toHex()}`;
}

/** The key of records that name no signer. They are read, but not written. */
function unboundKeyOf({ issuer, serialNumber, publicKey }: Certificate): string {
  return `revoked/${sha256(concatBytes(issuer, utf8(serialNumber), publicKey)).toHex()}`;
}

/** @param chain validated, from the client's certificate to an imported one */
export function isRevoked(cachedStorage: ReadStorageView, chain: readonly Certificate[]): boolean {
  return chain.some((one, at) =>
    [keyOf(one), keyOf(one, chain[at + 1]), unboundKeyOf(one)].some((key) => cachedStorage.has(key)),
  );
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

/** Revokes the first certificate. @param chain as for `isRevoked` */
export function revokeImported(
  cachedStorage: StorageView,
  chain: readonly Certificate[],
  owner: RoleName,
): void {
  const [certificate, signer] = chain;
  assert(certificate !== undefined, "a chain is never empty");
  const isImported = chain.length === 2 && signer !== undefined && isSameHolder(certificate, signer);
  cachedStorage.write(revokedRecord, keyOf(certificate, isImported ? undefined : signer), new Uint8Array());
  // Nodes of version 0.1.0 do not read that list, but they reject a credential without a role.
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

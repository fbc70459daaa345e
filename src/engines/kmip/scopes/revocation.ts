// Revokes client certificates: those that the mount issued, and those of imported CAs.
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { type Credential, decimalSerial, readCredential, writeCredential } from "./credentials.ts";
import type { RoleName } from "./role.ts";

const revokedRecord = bytesRecord("kmip-revoked", 1);

/** Not a hash of the whole certificate: its holder can alter an ECDSA signature and keep it valid. */
function keyOf({ issuer, serialNumber, publicKey }: Certificate): string {
  return `revoked/${sha256(concatBytes(issuer, utf8(serialNumber), publicKey)).toHex()}`;
}

export function isRevoked(cachedStorage: ReadStorageView, certificate: Certificate): boolean {
  return cachedStorage.has(keyOf(certificate));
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

export function revokeImported(cachedStorage: StorageView, certificate: Certificate, owner: RoleName): void {
  cachedStorage.write(revokedRecord, keyOf(certificate), new Uint8Array());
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

// Revokes client certificates: those that the mount issued, and those of imported CAs.
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadView, View } from "#sdk/logical/view.ts";
import { type Credential, decimalSerial, readCredential, writeCredential } from "./credentials.ts";
import type { RoleName } from "./role.ts";

const revokedRecord = bytesRecord("kmip-revoked", 1);

/** Not a hash of the whole certificate: its holder can alter an ECDSA signature and keep it valid. */
function keyOf({ issuer, serialNumber, publicKey }: Certificate): string {
  return `revoked/${sha256(concatBytes(issuer, utf8(serialNumber), publicKey)).toHex()}`;
}

export function isRevoked(settings: ReadView, certificate: Certificate): boolean {
  return settings.has(keyOf(certificate));
}

/** The record stays until the certificate expires, without a role, so that a repeated request succeeds. */
export function revokeIssued(settings: View, serial: string, credential: Credential): void {
  const { scope, role } = credential;
  settings.noteTarget("serial_number", serial);
  writeCredential(settings, serial, { ...credential, scope: "", role: "", revokedFrom: { scope, role } });
}

export function revokeImported(settings: View, certificate: Certificate, owner: RoleName): void {
  settings.write(revokedRecord, keyOf(certificate), new Uint8Array());
  // Nodes of version 0.1.0 do not read that list, but they reject a credential without a role.
  const serial = decimalSerial(certificate);
  settings.noteTarget("serial_number", serial);
  if (readCredential(settings, serial)) return;
  const pem = pemOf("CERTIFICATE", certificate.der);
  revokeIssued(settings, serial, { ...owner, certificate: pem, issuer: "", endMs: certificate.notAfterMs });
}

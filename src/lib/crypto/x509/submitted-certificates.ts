// Size limits for certificates that are stored or signed, in addition to those of der-budget.ts.
import { readPem } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Certificate } from "./certificate.ts";

/** Above the 100 KiB that OpenSSL accepts for a whole chain in a TLS handshake. */
export const MAX_CERTIFICATE_KIB = 128;
/** RFC 5280 §4.1.2.2 allows 20. */
export const MAX_SERIAL_BYTES = 128;

/** Call it before parsing. @throws VaultError invalid_request */
export function requireCertificateSize(subject: string, bytes: number): void {
  if (bytes > MAX_CERTIFICATE_KIB * 1024)
    throwInvalid(`${subject} is larger than ${MAX_CERTIFICATE_KIB} KiB`);
}

/** For the PEM of one certificate and its issuers. @throws VaultError invalid_request */
export function requireChainSize(field: string, pem: string): void {
  const bytes = readPem(pem).reduce((sum, { der }) => sum + (der?.length ?? 0), 0);
  requireCertificateSize(field, bytes);
}

/** @throws VaultError invalid_request */
export function requireSerialSize({ serialNumber }: Certificate): void {
  if (serialNumber.length > MAX_SERIAL_BYTES * 2)
    throwInvalid(`the certificate's serial number is longer than ${MAX_SERIAL_BYTES} bytes`);
}

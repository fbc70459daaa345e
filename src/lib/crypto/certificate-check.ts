// Checks a certificate and its key before a listener uses them.
import type { KeyObject } from "node:crypto";
import { onePem } from "#lib/base/pem.ts";
import { parsePrivateKey } from "./parse-private-key.ts";
import { hasUsableSize } from "./rsa/key-size.ts";
import { readCertificates } from "./x509/certificate.ts";

export interface CertificatePair {
  /** PEM; the first certificate counts, its chain may follow. */
  readonly certificatePem: string | Uint8Array;
  readonly keyPem: string | Uint8Array;
  readonly passphrase: Uint8Array | undefined;
}

export type CertificateFault =
  | "certificate unreadable"
  | "chain damaged"
  | "key unreadable"
  | "key encrypted"
  | "key too short"
  | "mismatch";

export interface Validity {
  /** Milliseconds since the Unix epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** OpenSSL's minimum for TLS certificates. */
const MIN_RSA_BITS = 2048;

/** The period in which the pair may be used, or the reason why it cannot be. */
export function inspectCertificatePair(pair: CertificatePair): Validity | CertificateFault {
  const [certificate, ...issuers] = readCertificates(pair.certificatePem);
  if (certificate === undefined) return "certificate unreadable";
  if (issuers.includes(undefined)) return "chain damaged";
  const key = readPrivateKey(pair);
  if (typeof key === "string") return key;
  if (!hasUsableSize(key)) return "key unreadable";
  if (!certificate.native.checkPrivateKey(key)) return "mismatch";
  if ((key.asymmetricKeyDetails?.modulusLength ?? MIN_RSA_BITS) < MIN_RSA_BITS) return "key too short";
  return { notBeforeMs: certificate.notBeforeMs, notAfterMs: certificate.notAfterMs };
}

/** Whether `pem` holds certificates, and all of them can be read. */
export function holdsCertificates(pem: string | Uint8Array): boolean {
  const certificates = readCertificates(pem);
  return certificates.length > 0 && !certificates.includes(undefined);
}

function readPrivateKey({ keyPem, passphrase }: CertificatePair): KeyObject | CertificateFault {
  try {
    const key = onePem(keyPem, /PRIVATE KEY$/);
    if (passphrase === undefined && isEncrypted(key)) return "key encrypted";
    return parsePrivateKey({
      key,
      format: "pem",
      ...(passphrase && { passphrase: Buffer.from(passphrase) }),
    });
  } catch {
    return "key unreadable";
  }
}

/** RFC 7468 §11 and the older form of RFC 1421 both name encryption in plain text. */
function isEncrypted(keyPem: string): boolean {
  return /^-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: 4,ENCRYPTED/m.test(keyPem);
}

// Signs the certificates of a CA without intermediates: its own, and those of servers and clients.
import type { AsymmetricKey } from "./asymmetric-key.ts";
import { DAY_MS } from "./self-signed-certificate.ts";
import type { Certificate } from "./x509/certificate.ts";
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  extendedKeyUsageExtension,
  keyUsageExtension,
  subjectKeyIdExtension,
} from "./x509/extensions.ts";
import { signCertificate } from "./x509/sign-certificate.ts";
import { keyIdOf, signerOf } from "./x509/signer.ts";
import { sequence } from "./x509/write-der.ts";

interface Subject {
  /** DER. */
  readonly subject: Uint8Array;
  readonly serialNumber: Uint8Array;
  /** Validity starts a day earlier, to allow for clock skew. */
  readonly nowMs: number;
  readonly validMs: number;
}

/** @returns DER */
export function signOwnCertificate(key: AsymmetricKey, of: Subject): Promise<Uint8Array> {
  const { subject, serialNumber, nowMs, validMs } = of;
  const publicKey = key.publicDer();
  return signCertificate(
    {
      serialNumber,
      issuer: subject,
      subject,
      notBeforeMs: nowMs - DAY_MS,
      notAfterMs: nowMs + validMs,
      publicKey,
      extensions: [
        basicConstraintsExtension(true, 0),
        keyUsageExtension(["certsign", "crlsign"]),
        subjectKeyIdExtension(keyIdOf(publicKey)),
      ],
    },
    signerOf(key),
  );
}

export interface Leaf extends Subject {
  readonly publicKey: Uint8Array;
  /** Object identifiers. */
  readonly purposes: readonly string[];
  /** Extensions with its names and addresses. */
  readonly alternativeNames: readonly Uint8Array[];
}

/** The certificate never outlives its CA. @returns DER */
export function signLeaf(
  { certificate, key }: { readonly certificate: Certificate; readonly key: AsymmetricKey },
  { subject, serialNumber, nowMs, validMs, publicKey, purposes, alternativeNames }: Leaf,
): Promise<Uint8Array> {
  return signCertificate(
    {
      serialNumber,
      issuer: sequence(certificate.subject),
      subject,
      notBeforeMs: Math.max(nowMs - DAY_MS, certificate.notBeforeMs),
      notAfterMs: Math.min(nowMs + validMs, certificate.notAfterMs),
      publicKey,
      extensions: [
        basicConstraintsExtension(false),
        keyUsageExtension(["digitalsignature"]),
        extendedKeyUsageExtension(purposes),
        subjectKeyIdExtension(keyIdOf(publicKey)),
        authorityKeyIdExtension(certificate.subjectKeyId),
        ...alternativeNames,
      ],
    },
    signerOf(key),
  );
}

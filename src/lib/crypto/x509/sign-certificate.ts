// Signs certificates (RFC 5280 §4.1).
import type { AsymmetricKey } from "../asymmetric-key.ts";
import { type Signer, signed, signedSync } from "./signer.ts";
import { explicit, integer, sequence, time } from "./write-der.ts";

const VERSION_3 = explicit(0, integer(2));

export interface CertificateContent {
  readonly serialNumber: Uint8Array;
  /** DER of the names. */
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** DER. */
  readonly publicKey: Uint8Array;
  /** DER of each. */
  readonly extensions: readonly Uint8Array[];
}

/** @returns DER */
export function signCertificate(content: CertificateContent, signer: Signer): Promise<Uint8Array> {
  return signed(signer, bodyOf(content, signer.algorithm));
}

/** Blocks this thread, with RSA keys for some milliseconds. @returns DER */
export function signCertificateSync(content: CertificateContent, key: AsymmetricKey): Uint8Array {
  return signedSync(key, (algorithm) => bodyOf(content, algorithm));
}

function bodyOf(content: CertificateContent, algorithm: Uint8Array): Uint8Array {
  const { serialNumber, issuer, subject, notBeforeMs, notAfterMs, publicKey, extensions } = content;
  return sequence(
    VERSION_3,
    integer(serialNumber),
    algorithm,
    issuer,
    sequence(time(notBeforeMs), time(notAfterMs)),
    subject,
    publicKey,
    explicit(3, sequence(...extensions)),
  );
}

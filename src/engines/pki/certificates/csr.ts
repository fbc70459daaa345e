// Parses CSRs and selects the extensions to copy.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { EXTENSIONS, type Extension, extensionValue } from "#lib/crypto/x509/certificate.ts";
import { derValue, derValues } from "#lib/crypto/x509/der.ts";
import { extension } from "#lib/crypto/x509/extensions.ts";
import { type CertificateRequest, readCertificateRequest } from "#lib/crypto/x509/request.ts";

/** @throws VaultError invalid_request unless `pem` is a request that its key has signed */
export function requireSigningRequest(pem: string): CertificateRequest {
  if (pem.trim() === "") throwInvalid("csr is missing: it must be a certificate request in PEM");
  const request =
    readCertificateRequest(pem, throwInvalid) ??
    throwInvalid(
      "csr must be a certificate request in PEM, the only one, with a key of type rsa, ec, ed25519 or mldsa",
    );
  return request.isSigned ? request : throwInvalid("csr: its signature does not match its key");
}

/** Whether the CSR requests a CA, which requires permission to sign intermediates. */
export function requestsCa({ extensions }: CertificateRequest): boolean {
  const constraints = extensionValue(extensions, "basicConstraints");
  if (!constraints) return false;
  try {
    const [first] = derValues(derValue(constraints).content);
    return first?.tag === 0x01 && first.content[0] !== 0;
  } catch {
    return throwInvalid("csr: its basic constraints cannot be read");
  }
}

/** @param except object identifiers of those that are left out. @returns DER by object identifier */
export function copiedExtensions(
  extensions: readonly Extension[],
  except: readonly string[],
): ReadonlyMap<string, Uint8Array> {
  const taken = extensions.filter(({ oid }) => !except.includes(oid));
  return new Map(taken.map(({ oid, value, isCritical }) => [oid, extension(oid, value, isCritical)]));
}

/** The issuer sets these in a leaf certificate. */
const OF_ISSUER: readonly string[] = [
  EXTENSIONS.basicConstraints,
  EXTENSIONS.authorityKeyId,
  EXTENSIONS.subjectKeyId,
  EXTENSIONS.nameConstraints,
];
/** The keyCertSign and cRLSign bits of the first byte (RFC 5280 §4.2.1.3). */
const CA_USAGES = 0x06;

/** The extensions for `sign-verbatim`. @throws VaultError if the CSR requests CA capabilities */
export function verbatimExtensions({ extensions }: CertificateRequest): ReadonlyMap<string, Uint8Array> {
  const usage = extensionValue(extensions, "keyUsage");
  if (usage && hasCaUsage(usage))
    throwInvalid(
      "csr: its key usage has CertSign or CRLSign, which only a CA may have: use sign-intermediate",
    );
  return copiedExtensions(extensions, OF_ISSUER);
}

function hasCaUsage(value: Uint8Array): boolean {
  try {
    return ((derValue(value).content[1] ?? 0) & CA_USAGES) !== 0;
  } catch {
    return throwInvalid("csr: its key usage cannot be read");
  }
}

// Authorities that people trust, as OpenSSL takes them. It ends a chain at a root or at a certificate that is
// trusted explicitly; Go's programs and curl end it at any certificate of the file. Node's option for that,
// `allowPartialTrustChain`, reaches neither its own TLS servers nor drivers that choose their options
// themselves, so the certificates say it. That does not suffice for the server's own certificate, which needs
// the option too.
import { concatBytes } from "./bytes.ts";
import { cleanPem, pemBlocks, pemOf } from "./pem.ts";

/** X509_CERT_AUX, as `openssl x509 -trustout -addtrust serverAuth -addtrust clientAuth` writes it. */
const TRUSTED_FOR_TLS = Uint8Array.fromHex("30163014" + "06082b06010505070301" + "06082b06010505070302");

/** For the option `ca` of a TLS context. */
export function trustAnchors(source: string | Uint8Array): string {
  const anchors = pemBlocks(source).filter(({ label }) => /^(X509 )?CERTIFICATE$/.test(label));
  if (anchors.length === 0) return cleanPem(source);
  return anchors
    .map(({ der }) => `${pemOf("TRUSTED CERTIFICATE", concatBytes(der, TRUSTED_FOR_TLS))}\n`)
    .join("");
}

/** For a TLS client: it accepts these authorities, what they certified, and servers whose own is there. */
export function trustOnly(source: string | Uint8Array): { ca: string; allowPartialTrustChain: true } {
  return { ca: trustAnchors(source), allowPartialTrustChain: true };
}

// Marks CA certificates as trust anchors. Go and curl end a chain at any certificate in the CA file, OpenSSL
// only at a root or an explicitly trusted one. Node's `allowPartialTrustChain` reaches neither its TLS
// servers nor drivers that set their own options, so the certificates carry the trust flag. Trusting a
// server's own certificate still needs that option.
import { concatBytes } from "./bytes.ts";
import { cleanPem, pemBlocks, pemOf } from "./pem.ts";

const TRUSTED = "TRUSTED CERTIFICATE";
/** X509_CERT_AUX, as `openssl x509 -trustout -addtrust serverAuth -addtrust clientAuth` writes it. */
const TRUSTED_FOR_TLS = Uint8Array.fromHex("30163014" + "06082b06010505070301" + "06082b06010505070302");

/** For the option `ca` of a TLS context. In one string, a corrupt certificate would hide all later ones. */
export function trustAnchors(source: string | Uint8Array): string[] {
  const anchors = pemBlocks(source).filter(({ label }) => /^(X509 |TRUSTED )?CERTIFICATE$/.test(label));
  // Node treats an empty string as no option, and would trust every public CA.
  if (anchors.length === 0) return [cleanPem(source) || "\n"];
  return anchors.map(({ label, der }) => {
    const trusted = label === TRUSTED ? der : concatBytes(der, TRUSTED_FOR_TLS);
    return `${pemOf(TRUSTED, trusted)}\n`;
  });
}

/** TLS client options that trust only these certificates, as CAs or as a server's own. */
export function trustOnly(source: string | Uint8Array): { ca: string[]; allowPartialTrustChain: true } {
  return { ca: trustAnchors(source), allowPartialTrustChain: true };
}

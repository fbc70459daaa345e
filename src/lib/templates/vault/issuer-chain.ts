// Selects the chain that a PKI mount would send with a certificate that it issued earlier.
import { pemOf } from "#lib/base/pem.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import type { VaultResponse } from "./dependency.ts";

/**
 * @param chains the `ca_chain` of each issuer, which starts with the issuer's own certificate
 * @param data the parameters of the `pkiCert` call
 * @returns none if no issuer has signed the certificate, and several if its issuer is unknown
 */
export function chainsAmong(
  chains: readonly (readonly string[])[],
  { certificate, caChain: known }: VaultResponse & { readonly kind: "certificate" },
  data: Readonly<Record<string, string>>,
): string[][] {
  const [leaf] = readCertificates(certificate);
  const omitsRoots = /^(?:1|t|true)$/i.test(data.remove_roots_from_chain ?? "");
  const matching = chains
    .map((pems) => readCertificates(pems.join("\n")).filter((one) => one !== undefined))
    .filter(([issuer]) => leaf && issuer && isSignedBy(leaf, issuer))
    // Templates always get the issuing CA, even if it is a root.
    .map((chain) => chain.filter((one, at) => at === 0 || !omitsRoots || !isSignedBy(one, one)))
    .map((chain) => chain.map(({ der }) => `${pemOf("CERTIFICATE", der)}\n`));
  // Cross-signed and reissued CAs share their key.
  const inFile = matching.find(([issuer]) => issuer === known[0]);
  return inFile ? [inFile] : matching;
}

function isSignedBy({ native }: Certificate, { native: issuer }: Certificate): boolean {
  return native.issuer === issuer.subject && native.verify(issuer.publicKey);
}

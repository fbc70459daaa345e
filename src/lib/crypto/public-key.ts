// Reads pasted public keys: any PEM form, or certificates.
import { createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { pemOf, readPem } from "#lib/base/pem.ts";
import { withoutIssuers } from "./x509/certificate.ts";

export type PublicKey = KeyObject;

/**
 * The keys of all blocks, except certificates that issued another one in the input. `undefined` if there is
 * none, or another kind of block, such as a private key pasted by mistake. Does not check key sizes.
 */
export function readPublicKeys(pem: string): PublicKey[] | undefined {
  const blocks = readPem(pem);
  const keys = blocks.filter(({ label }) => label.endsWith("PUBLIC KEY"));
  const certificates = blocks.filter(({ label }) => label.endsWith("CERTIFICATE"));
  if (blocks.length === 0 || keys.length + certificates.length < blocks.length) return undefined;
  try {
    const signers = certificates.map(({ der = EMPTY_BYTES }) => new X509Certificate(der));
    return [
      ...keys.map(({ label, der = EMPTY_BYTES }) => createPublicKey(pemOf(label, der))),
      ...withoutIssuers(signers).map(({ publicKey }) => publicKey),
    ];
  } catch {
    return undefined;
  }
}

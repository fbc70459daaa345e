import { createPrivateKey, X509Certificate } from "node:crypto";

/** Whether a PEM file holds an intact self-signed certificate and its private key. */
export function isSelfSignedPair(pem: Uint8Array): boolean {
  try {
    const certificate = new X509Certificate(pem);
    return (
      certificate.verify(certificate.publicKey) &&
      certificate.checkPrivateKey(createPrivateKey(Buffer.from(pem)))
    );
  } catch {
    return false;
  }
}

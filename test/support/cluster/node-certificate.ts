// Credentials of a node, for tests of what other nodes make of them.

import { certificatePin, type NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

export async function nodeCertificate(commonName: string, validDays = 30): Promise<NodeCredentials> {
  const made = await makeSelfSignedCertificate({
    names: ["node.coffer.internal"],
    addresses: [],
    commonName,
    validDays,
  });
  return { keyPem: made.keyPem, certificatePem: made.certificatePem, pin: certificatePin(made.der) };
}

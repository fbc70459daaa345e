// Verifies the client chains that are too long for the handshake. OpenSSL's depth is limited because Node
// makes it check every signature, even of an untrusted chain. This check starts at the trusted CA and ends at
// the first wrong signature, so only keys that a trusted CA has certified cost time.
import type { Server } from "node:tls";
import { type Certificate, readCertificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import { hasStrongKey, meetsTlsClientRules } from "#lib/crypto/x509/tls-client-rules.ts";
import { directChain } from "#lib/crypto/x509/trusted-chain.ts";
import { sentChainOf } from "./client-connection.ts";
import { reviewRejectedClients } from "./node-internals.ts";

/** The number of intermediate CAs up to which OpenSSL's verdict is final. */
export const HANDSHAKE_DEPTH = 10;

/** @param clientCa the current content of the listener's CA file */
export function acceptLongChains(server: Server, clientCa: () => Uint8Array | undefined): void {
  reviewRejectedClients(server, (socket) => {
    const sent = sentChainOf(socket);
    if (sent.length <= HANDSHAKE_DEPTH + 1) return false;
    const [client, ...others] = sent.map((der) => readCertificate(der));
    if (!isStrong(client)) return false;
    const trusted = readCertificates(clientCa() ?? "").filter(isStrong);
    const chain = directChain({ client, trusted, intermediates: others.filter(isStrong), nowMs: Date.now() });
    return chain !== undefined && depthOf(chain) > HANDSHAKE_DEPTH && meetsTlsClientRules(chain);
  });
}

/** Counts each intermediate CA once, because copies of a self-signed certificate verify each other. */
function depthOf(chain: readonly Certificate[]): number {
  const cas = chain
    .slice(1, -1)
    .map(({ native }) => `${native.subject}\n${native.publicKey.export({ type: "spki", format: "pem" })}`);
  return new Set(cas).size;
}

function isStrong(certificate: Certificate | undefined): certificate is Certificate {
  return certificate !== undefined && hasStrongKey(certificate);
}

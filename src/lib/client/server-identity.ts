// Whether a certificate is for the name that was called.
import { checkServerIdentity as checkByNode, type PeerCertificate } from "node:tls";

/**
 * Node's check, and beyond it `*.vault-internal` for `vault-0.vault-internal`: clusters have such names,
 * certificates name them so, and Go's clients accept it. Node wants two labels after the star.
 */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  const fault = checkByNode(host, certificate);
  return fault && isNamedByStar(host, certificate.subjectaltname ?? "") ? undefined : fault;
}

function isNamedByStar(host: string, names: string): boolean {
  const labels = host.toLowerCase().replace(/\.$/, "").split(".");
  // Node puts names with special characters in quotes: those could look like several.
  if (labels.length !== 2 || names.includes('"')) return false;
  return names.toLowerCase().split(", ").includes(`dns:*.${labels[1]}`);
}

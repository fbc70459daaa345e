import { X509Certificate } from "node:crypto";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { AsymmetricKey } from "./asymmetric-key.ts";

export type ChainFault = "unreadable" | "too many" | "leaf is a CA" | "last is no CA" | "other key";

const MAX_CERTIFICATES = 10;

/** The chain in canonical form, leaf first, or the reason why it is invalid. */
export function normalChain(pem: string, key: AsymmetricKey): { pem: string } | ChainFault {
  const certificates = readAll(pem);
  const [leaf] = certificates ?? [];
  if (!certificates || !leaf) return "unreadable";
  if (certificates.length > MAX_CERTIFICATES) return "too many";
  if (leaf.ca) return "leaf is a CA";
  if (certificates.length > 1 && !certificates.at(-1)?.ca) return "last is no CA";
  if (!key.matches(AsymmetricKey.ofCertificate(leaf))) return "other key";
  return { pem: certificates.map(String).join("").trim() };
}

/** `undefined` when a block is not a certificate. */
function readAll(pem: string): X509Certificate[] | undefined {
  const blocks = readPem(pem);
  if (blocks.some(({ label }) => label !== "CERTIFICATE")) return undefined;
  try {
    return blocks.map(({ der = EMPTY_BYTES }) => new X509Certificate(der));
  } catch {
    return undefined;
  }
}

/** The DER of each certificate of a chain in canonical form. */
export function chainToDer(pem: string): Uint8Array[] {
  return (readAll(pem) ?? []).map(({ raw }) => raw);
}

/** `undefined` when one is not a certificate. */
export function chainOfDer(certificates: readonly Uint8Array[]): string | undefined {
  try {
    return certificates
      .map((der) => String(new X509Certificate(der)))
      .join("")
      .trim();
  } catch {
    return undefined;
  }
}

// A node's key and self-signed certificate. Members recognize each other by its SHA-256, the pin.
import { chmodSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { encodeHex } from "#lib/base/bytes.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { sha256 } from "#lib/crypto/sha256.ts";

export interface NodeCredentials {
  /** PKCS #8. */
  readonly keyPem: string;
  readonly certificatePem: string;
  readonly pin: string;
}

/** Lower-case hexadecimal SHA-256 of the certificate in DER. */
export function certificatePin(der: Uint8Array): string {
  return encodeHex(sha256(der));
}

export function isPin(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

export type PresentedCertificate =
  | { readonly kind: "shown"; readonly pin: string }
  | { readonly kind: "missing" }
  | { readonly kind: "expired" };

/** The certificate of the other side, which has proved in the TLS 1.3 handshake that it has the key. */
export function presentedCertificate(socket: TLSSocket, wallMs: number): PresentedCertificate {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return { kind: "missing" };
  // The start of validity is not checked, since the local clock may be behind.
  if (certificate.validToDate.getTime() < wallMs) return { kind: "expired" };
  return { kind: "shown", pin: certificatePin(certificate.raw) };
}

/** Key and certificate are in one file, so that they are replaced together. */
const CURRENT = "node.pem";
const NEXT = "node-next.pem";
/** Long, so that a node can come back after years. Rotation limits the use of a stolen key. */
const VALID_DAYS = 3650;

/** Reads the credentials in use, or issues them at the first start. */
export async function openCredentials(directory: string, commonName: string): Promise<NodeCredentials> {
  const path = join(directory, CURRENT);
  if (!existsSync(path)) await make(path, commonName);
  return read(path);
}

/** Wall time at which the credentials in use were issued. */
export function credentialsIssuedAtMs(directory: string): number {
  return statSync(join(directory, CURRENT)).mtimeMs;
}

/** The next credentials, which are announced to members before use. */
export function nextCredentials(directory: string): NodeCredentials | undefined {
  const path = join(directory, NEXT);
  return existsSync(path) ? read(path) : undefined;
}

export async function issueNextCredentials(directory: string, commonName: string): Promise<NodeCredentials> {
  const path = join(directory, NEXT);
  await make(path, commonName);
  return read(path);
}

export function adoptNextCredentials(directory: string): void {
  renameSync(join(directory, NEXT), join(directory, CURRENT));
}

async function make(path: string, commonName: string): Promise<void> {
  const made = await makeSelfSignedCertificate({
    names: ["node.coffer.internal"],
    addresses: [],
    commonName,
    validDays: VALID_DAYS,
  });
  const temporary = `${path}.new`;
  writeFileSync(temporary, `${made.keyPem.trimEnd()}\n${made.certificatePem.trimEnd()}\n`, {
    mode: 0o600,
    flush: true,
  });
  chmodSync(temporary, 0o600);
  renameSync(temporary, path);
}

function read(path: string): NodeCredentials {
  const blocks = pemBlocks(readFileSync(path));
  const key = blocks.find(({ label }) => label === "PRIVATE KEY");
  const certificate = blocks.find(({ label }) => label === "CERTIFICATE");
  if (!key || !certificate) throw new TypeError(`${path} does not hold a certificate and its key`);
  return {
    keyPem: pemOf(key.label, key.der),
    certificatePem: pemOf(certificate.label, certificate.der),
    pin: certificatePin(certificate.der),
  };
}

// Generates the secrets of docker-compose.ha.yml: `make-secrets.ts <tls folder> <keys folder> <name>...`. The first
// directory gets a certificate for the names, its key, the nodes' password for the peer and the administrator's
// password. The second gets the peer's seal key and the CA. Each run renews the certificate, and keeps the rest.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AuthorityFiles, createCa, issueCertificate, renewCa } from "#lib/crypto/own-authority.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";

const [tls, keys, ...names] = process.argv.slice(2);
if (tls === undefined || keys === undefined || names.length === 0)
  throw new Error("usage: make-secrets.ts <tls folder> <keys folder> <name>...");

putOnce(join(keys, "unseal.key"), () => randomBytes(32));
putOnce(join(tls, "peer-password"), () => randomBase62(32));
putOnce(join(tls, "admin-password"), () => randomBase62(32));
// Without a CA, the certificate is self-signed. It becomes the CA, so that clients' copies of it stay valid.
const present = readPair(join(keys, "ca")) ?? readPair(join(tls, "tls"));
const ca = await (present ? renewCa(present) : createCa("Coffer CA"));
putPair(join(keys, "ca"), ca);
const leaf = await issueCertificate(ca, { names, addresses: ["127.0.0.1"] });
// Clients trust this file. With the CA in it, their copies also verify the next certificate.
putPair(join(tls, "tls"), { ...leaf, certificatePem: leaf.certificatePem + ca.certificatePem });

function readPair(stem: string): AuthorityFiles | undefined {
  if (!existsSync(`${stem}.pem`)) return undefined;
  return { certificatePem: readFileSync(`${stem}.pem`, "utf8"), keyPem: readFileSync(`${stem}.key`, "utf8") };
}

/** The certificate comes last, so that it never exists without a key. */
function putPair(stem: string, { certificatePem, keyPem }: AuthorityFiles): void {
  put(`${stem}.key`, keyPem, 0o600);
  put(`${stem}.pem`, certificatePem, 0o644);
}

function putOnce(path: string, make: () => string | Uint8Array): void {
  if (!existsSync(path)) put(path, make(), 0o600);
}

/** Whole or not at all. */
function put(path: string, content: string | Uint8Array, mode: number): void {
  writeFileSync(`${path}.new`, content, { mode });
  renameSync(`${path}.new`, path);
}

// Generates the secrets of docker-compose.ha.yml: `make-secrets.ts <tls folder> <keys folder> <name>...`. The first
// directory gets a certificate for the names, its key, the nodes' password for the peer and the administrator's
// password. The second gets the peer's seal key. Existing files are kept.
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

const [tls, keys, ...names] = process.argv.slice(2);
if (tls === undefined || keys === undefined || names.length === 0)
  throw new Error("usage: make-secrets.ts <tls folder> <keys folder> <name>...");

putOnce(join(keys, "unseal.key"), () => randomBytes(32));
putOnce(join(tls, "peer-password"), () => randomBase62(32));
putOnce(join(tls, "admin-password"), () => randomBase62(32));
if (!existsSync(join(tls, "tls.pem"))) {
  const made = await makeSelfSignedCertificate({ names, addresses: ["127.0.0.1"], commonName: "coffer" });
  put(join(tls, "tls.key"), made.keyPem, 0o600);
  // Last: where it is, all is.
  put(join(tls, "tls.pem"), made.certificatePem, 0o644);
}

function putOnce(path: string, make: () => string | Uint8Array): void {
  if (!existsSync(path)) put(path, make(), 0o600);
}

/** Whole or not at all. */
function put(path: string, content: string | Uint8Array, mode: number): void {
  writeFileSync(`${path}.new`, content, { mode });
  renameSync(`${path}.new`, path);
}

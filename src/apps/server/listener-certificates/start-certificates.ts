// Listeners need certificates before a pki mount can issue them, since the cluster may be new or sealed. They
// use the last ones, those that are configured for the start, or self-signed ones.
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import type { TlsOptions } from "#config/listener/tls.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { Logger } from "#lib/base/logger.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { CertificateFile, describeCertificate, leafOf, type NewCertificate } from "./certificate-file.ts";
import { followMovedListeners } from "./moved-listeners.ts";
import { certificateNames } from "./served-listener.ts";

export interface StartCertificatesOptions {
  readonly config: Pick<ServerConfig, "listeners" | "addresses">;
  readonly dataDirectory: string;
  readonly wallMs: number;
  readonly logger: Logger;
}

/** Makes sure that each listener with `tls_issuer` has a certificate that clients can check. */
export async function prepareStartCertificates(options: StartCertificatesOptions): Promise<void> {
  const { config, dataDirectory, wallMs, logger } = options;
  const wanted = config.listeners.map(
    ({ tls, address }) =>
      tls?.issuer && certificateNames(tls.issuer, { ...config.addresses, host: address.host }),
  );
  followMovedListeners(dataDirectory, wanted, wallMs);
  for (const [at, { tls }] of config.listeners.entries()) {
    const names = wanted[at];
    if (!tls?.issuer || !names) continue;
    const file = new CertificateFile(dataDirectory, at);
    const last = file.read();
    if (last && leafOf(last).notAfterMs > wallMs) continue;
    const given = configured(tls);
    const made = given ?? (await selfSigned(names));
    file.write(made);
    const why = last ? "the listener's last certificate has expired" : "the listener has no certificate yet";
    const how = given ? "the one in tls_cert_file" : "a self-signed one";
    logger.warn(`${why}: until ${tls.issuer.mount}/ issues one, it uses ${how}`, {
      listener: at + 1,
      ...describeCertificate(leafOf(made)),
      trust: file.authoritiesPath,
    });
  }
}

/** @throws the system's error when a file cannot be read */
function configured({ certFile, keyFile }: TlsOptions): NewCertificate | undefined {
  if (certFile === undefined || keyFile === undefined) return undefined;
  const chain = pemBlocks(readFileSync(certFile))
    .filter(({ label }) => label === "CERTIFICATE")
    .map(({ der }) => der);
  const key = AsymmetricKey.ofSecretPem(readFileSync(keyFile));
  const authorities = chain.length > 1 ? chain.slice(1) : chain;
  return { keyPem: pemOf("PRIVATE KEY", key.toBytes().secret), chain, authorities };
}

async function selfSigned(names: readonly string[]): Promise<NewCertificate> {
  const made = await makeSelfSignedCertificate({
    names: names.filter((name) => isIP(name) === 0),
    addresses: names.filter((name) => isIP(name) !== 0),
  });
  return { keyPem: made.keyPem, chain: [made.der], authorities: [made.der] };
}

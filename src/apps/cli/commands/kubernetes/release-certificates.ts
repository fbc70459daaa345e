// The contents of a Helm release's two TLS Secrets: the CA with its key, and the server certificate.
import { type AuthorityFiles, createCa, issueCertificate, renewCa } from "#lib/crypto/own-authority.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";

/** The decoded data of a Secret. `ca.crt` has the CAs that clients trust. */
export type SecretFiles = Readonly<Record<string, string>>;

/** Only an upgrade renews a certificate, and upgrades can be years apart. */
const VALID_DAYS = 3650;

/** @param former a CA that clients must also trust, because it signed the certificate in use */
export async function newCa(commonName: string, former = ""): Promise<SecretFiles> {
  const ca = await createCa(commonName);
  return filesOf(ca, former + ca.certificatePem);
}

/** @returns the same files until renewal is due. @throws Error unless they have a CA */
export async function currentCa(ca: SecretFiles): Promise<SecretFiles> {
  const certificate = certificateOf(ca);
  if (!certificate?.isCa || !ca["tls.key"] || !ca["ca.crt"])
    throw new Error("the CA's Secret must have ca.crt, and a CA in tls.crt and tls.key");
  // An intermediate CA that an operator supplied can be renewed only by its issuer.
  if (!isDue(certificate) || !isIssuedBy(ca, ca)) return ca;
  const present = authorityOf(ca);
  const renewed = await renewCa(present);
  return filesOf(renewed, ca["ca.crt"].replace(present.certificatePem, "") + renewed.certificatePem);
}

export async function newCertificate(ca: SecretFiles, names: readonly string[]): Promise<SecretFiles> {
  const options = { names, addresses: ["127.0.0.1"], validDays: VALID_DAYS };
  return filesOf(await issueCertificate(authorityOf(ca), options), ca["ca.crt"] ?? "");
}

/** Reissues a certificate of this CA if its names differ, or if it or the CA needed renewal. */
export async function currentCertificate(
  server: SecretFiles,
  ca: SecretFiles,
  names: readonly string[],
): Promise<SecretFiles> {
  const certificate = certificateOf(server);
  const hasNames = new Set(names).symmetricDifference(new Set(certificate?.dnsNames)).size === 0;
  const isCurrent = certificate && hasNames && !isDue(certificate) && server["ca.crt"] === ca["ca.crt"];
  return isCurrent ? server : await newCertificate(ca, names);
}

export function isIssuedBy(server: SecretFiles, ca: SecretFiles): boolean {
  const [certificate, issuer] = [server, ca].map(certificateOf);
  return issuer !== undefined && certificate?.native.verify(issuer.native.publicKey) === true;
}

/** The new `ca.crt` for a Secret whose certificate stays, if that only adds CAs to the present one. */
export function withAddedCas(files: SecretFiles, trusted: string): SecretFiles {
  const keysOf = (pem: string): Set<string | undefined> =>
    new Set(pem.split(/(?=-----BEGIN)/).map((one) => readCertificate(one)?.publicKey.toHex()));
  return keysOf(files["ca.crt"] ?? "").isSubsetOf(keysOf(trusted)) ? { "ca.crt": trusted } : {};
}

/** True in the last third of its lifetime. */
function isDue({ notBeforeMs, notAfterMs }: Certificate): boolean {
  return notAfterMs - Date.now() < (notAfterMs - notBeforeMs) / 3;
}

function certificateOf(files: SecretFiles): Certificate | undefined {
  return readCertificate(files["tls.crt"] ?? "");
}

function authorityOf(files: SecretFiles): AuthorityFiles {
  return { certificatePem: files["tls.crt"] ?? "", keyPem: files["tls.key"] ?? "" };
}

function filesOf({ certificatePem, keyPem }: AuthorityFiles, trusted: string): SecretFiles {
  return { "tls.crt": certificatePem, "tls.key": keyPem, "ca.crt": trusted };
}

// A certificate authority for the nodes of one cluster, kept in two PEM files.
import { AsymmetricKey } from "./asymmetric-key.ts";
import { signLeaf, signOwnCertificate } from "./authority-certificates.ts";
import { secureRandom } from "./secure-random.ts";
import {
  alternativeNames,
  type CertificateOptions,
  DAY_MS,
  encodeCertificate,
  type NewCertificate,
  SERIAL_BYTES,
  TLS_PURPOSES,
} from "./self-signed-certificate.ts";
import { type Certificate, readCertificate } from "./x509/certificate.ts";
import { ATTRIBUTES, writeName } from "./x509/name.ts";
import { makeKey } from "./x509/new-key.ts";
import { sequence } from "./x509/write-der.ts";

const AUTHORITY_DAYS = 3650;

export type AuthorityFiles = Pick<NewCertificate, "certificatePem" | "keyPem">;

/** ECDSA P-256, valid for ten years and backdated a day for clock skew. */
export async function createCa(commonName: string): Promise<AuthorityFiles> {
  const key = await makeKey({ type: "ec", bits: 256 });
  return signCa(key, writeName([{ type: ATTRIBUTES.common_name, value: commonName }]));
}

/** Keeps key and name, so either CA certificate verifies the other's leaves. @throws as `issueCertificate` */
export function renewCa(files: AuthorityFiles): Promise<AuthorityFiles> {
  const { certificate, key } = readAuthority(files);
  return signCa(key, sequence(certificate.subject));
}

function readAuthority({ certificatePem, keyPem }: AuthorityFiles): {
  certificate: Certificate;
  key: AsymmetricKey;
} {
  const certificate = readCertificate(certificatePem);
  const key = AsymmetricKey.ofSecretPem(keyPem);
  if (!certificate || !key.matches(AsymmetricKey.ofCertificate(certificate.native)))
    throw new TypeError("the key does not belong to the authority's certificate");
  return { certificate, key };
}

async function signCa(key: AsymmetricKey, subject: Uint8Array): Promise<AuthorityFiles> {
  const der = await signOwnCertificate(key, {
    subject,
    serialNumber: secureRandom.bytes(SERIAL_BYTES),
    nowMs: Date.now(),
    validMs: AUTHORITY_DAYS * DAY_MS,
  });
  return encodeCertificate(der, key);
}

/** @throws TypeError if the two files are not a CA */
export async function issueCertificate(
  files: AuthorityFiles,
  options: CertificateOptions,
): Promise<AuthorityFiles> {
  const { names, addresses, validDays = 365, commonName = names[0] ?? addresses[0] ?? "" } = options;
  const authority = readAuthority(files);
  const key = await makeKey({ type: "ec", bits: 256 });
  const leaf = {
    subject: writeName([{ type: ATTRIBUTES.common_name, value: commonName }]),
    serialNumber: secureRandom.bytes(SERIAL_BYTES),
    nowMs: Date.now(),
    validMs: validDays * DAY_MS,
    publicKey: key.publicDer(),
    purposes: TLS_PURPOSES,
    alternativeNames: alternativeNames(options),
  };
  const der = await signLeaf(authority, leaf);
  return encodeCertificate(der, key);
}

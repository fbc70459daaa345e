// Client certificates for accounts, signed by a CA that is stored in their role.
import { pemOf } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import {
  authorityKeyIdExtension,
  extendedKeyUsageExtension,
  keyUsageExtension,
  subjectKeyIdExtension,
} from "#lib/crypto/x509/extensions.ts";
import { ATTRIBUTES, nameText, writeName } from "#lib/crypto/x509/name.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { keyIdOf, type SignatureBits, signerOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";

const CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";
/** Allows for clock skew. */
const EARLIER_MS = 30_000;
const SERIAL_BYTES = 16;

export interface CertificateSpec {
  readonly key: AsymmetricKey;
  readonly commonName: string;
  readonly untilWallMs: number;
  readonly nowWallMs: number;
}

export interface ClientCertificate {
  readonly certificatePem: string;
  readonly keyPem: string;
  /** As servers print it. */
  readonly subject: string;
}

/** `undefined`: none of the certificates in `pem` has this key. */
export function certificateOfKey(pem: string, key: AsymmetricKey): Certificate | undefined {
  return readCertificates(pem).find(
    (certificate) => certificate && key.matches(AsymmetricKey.ofCertificate(certificate.native)),
  );
}

/** @param config checked `credential_config` */
export async function issueClientCert(
  config: Readonly<Record<string, string>>,
  { key, commonName, untilWallMs, nowWallMs }: CertificateSpec,
): Promise<ClientCertificate> {
  const { ca_cert: authorityPem = "", ca_private_key: authorityKey = "" } = config;
  const authoritySecret = AsymmetricKey.ofSecretPem(authorityKey);
  const authority = certificateOfKey(authorityPem, authoritySecret);
  if (!authority) throw new TypeError("the authority was checked when the role was written");
  const { publicKey, secret } = key.toBytes();
  const name = [{ type: ATTRIBUTES.common_name, value: commonName }];
  const signer = signerOf(authoritySecret, {
    bits: Number(config.signature_bits) as SignatureBits,
  });
  const der = await signCertificate(
    {
      serialNumber: randomBytes(SERIAL_BYTES),
      issuer: sequence(authority.subject),
      subject: writeName(name),
      notBeforeMs: nowWallMs - EARLIER_MS,
      notAfterMs: Math.min(untilWallMs, authority.notAfterMs),
      publicKey,
      extensions: [
        keyUsageExtension(["digitalsignature"]),
        extendedKeyUsageExtension([CLIENT_AUTHENTICATION]),
        subjectKeyIdExtension(keyIdOf(publicKey)),
        ...(authority.subjectKeyId.length > 0 ? [authorityKeyIdExtension(authority.subjectKeyId)] : []),
      ],
    },
    signer,
  );
  return {
    certificatePem: pemOf("CERTIFICATE", der),
    keyPem: pemOf("PRIVATE KEY", secret),
    subject: nameText(name),
  };
}

// sprig's key and certificate generators. Keys are ECDSA P-256, since sprig's RSA would block the thread.
import { decodeBase64 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { alternativeNames, DAY_MS, SERIAL_BYTES, TLS_PURPOSES } from "#lib/crypto/self-signed-certificate.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  extendedKeyUsageExtension,
  keyUsageExtension,
  subjectKeyIdExtension,
} from "#lib/crypto/x509/extensions.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { signCertificateSync } from "#lib/crypto/x509/sign-certificate.ts";
import { keyIdOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { SafeError } from "../../function-error.ts";
import { fromBytes, ofBuffer, toBuffer, toBytes } from "../../text/byte-text.ts";
import { List, Struct, type Value } from "../../values/value.ts";
import { define, type Functions } from "../define.ts";

interface Wanted {
  readonly name: string;
  readonly days: bigint;
  readonly addresses?: Value;
  readonly names?: Value;
  /** PEM. */
  readonly key?: string;
  /** The result of another of these functions; without it the certificate is self-signed. */
  readonly issuer?: Value;
  readonly isCa?: boolean;
}

const pair = (certificate: string, key: string): Struct =>
  new Struct("sprig.certificate", { Cert: certificate, Key: key });

function newKey(type = "ecdsa"): AsymmetricKey {
  const key = type === "ecdsa" ? AsymmetricKey.ofCurve("prime256v1") : undefined;
  if (key) return key;
  throw new SafeError('genPrivateKey generates only "ecdsa" keys; use the pki engine for other types');
}

function keyOf(pem: string): AsymmetricKey {
  try {
    return AsymmetricKey.ofSecretPem(toBuffer(pem));
  } catch {
    throw new SafeError("the private key cannot be read");
  }
}

function issuerOf(value: Value) {
  const fields = value instanceof Struct ? new Map(value.fields) : new Map<string, Value>();
  const certificate = readCertificate(String(fields.get("Cert") ?? ""));
  if (!certificate) throw new SafeError("the issuer must come from genCA or buildCustomCert");
  return { certificate, key: keyOf(String(fields.get("Key") ?? "")) };
}

const textsIn = (value: Value): string[] =>
  value instanceof List ? value.items.map((item) => fromBytes(String(item))) : [];

function certificateFor({ name, days, addresses, names, key: pem, issuer, isCa = false }: Wanted): Struct {
  const key = pem === undefined ? newKey() : keyOf(pem);
  const authority = issuer === undefined ? undefined : issuerOf(issuer);
  const subject = writeName([{ type: ATTRIBUTES.common_name, value: fromBytes(name) }]);
  const publicKey = key.publicDer();
  const content = {
    serialNumber: secureRandom.bytes(SERIAL_BYTES),
    issuer: authority ? sequence(authority.certificate.subject) : subject,
    subject,
    notBeforeMs: Date.now(),
    notAfterMs: Date.now() + Number(days) * DAY_MS,
    publicKey,
    extensions: [
      basicConstraintsExtension(isCa),
      keyUsageExtension(["digitalsignature", "keyencipherment", ...(isCa ? (["certsign"] as const) : [])]),
      extendedKeyUsageExtension(TLS_PURPOSES),
      subjectKeyIdExtension(keyIdOf(publicKey)),
      ...(authority ? [authorityKeyIdExtension(authority.certificate.subjectKeyId)] : []),
      ...alternativeNames({ names: textsIn(names), addresses: textsIn(addresses) }),
    ],
  };
  const der = signCertificateSync(content, authority?.key ?? key);
  return pair(`${pemOf("CERTIFICATE", der)}\n`, pem ?? key.traditionalPem());
}

function customCertificate(certificate: string, key: string): Struct {
  const [certificatePem, keyPem] = [certificate, key].map((text) =>
    ofBuffer(decodeBase64(text) ?? new Uint8Array()),
  );
  const made = pair(certificatePem ?? "", keyPem ?? "");
  issuerOf(made);
  return made;
}

export const SPRIG_CERTIFICATES: Functions = {
  genPrivateKey: define(["string"], (type) => toBytes(newKey(type).traditionalPem())),
  buildCustomCert: define(["string", "string"], customCertificate),
  genCA: define(["string", "int"], (name, days) => certificateFor({ name, days, isCa: true })),
  genCAWithKey: define(["string", "int", "string"], (name, days, key) =>
    certificateFor({ name, days, key, isCa: true }),
  ),
  genSelfSignedCert: define(["string", "any", "any", "int"], (name, addresses, names, days) =>
    certificateFor({ name, addresses, names, days }),
  ),
  genSelfSignedCertWithKey: define(["string", "any", "any", "int", "string"], (...given) => {
    const [name, addresses, names, days, key] = given;
    return certificateFor({ name, addresses, names, days, key });
  }),
  genSignedCert: define(["string", "any", "any", "int", "any"], (...given) => {
    const [name, addresses, names, days, issuer = null] = given;
    return certificateFor({ name, addresses, names, days, issuer });
  }),
  genSignedCertWithKey: define(["string", "any", "any", "int", "any", "string"], (...given) => {
    const [name, addresses, names, days, issuer = null, key] = given;
    return certificateFor({ name, addresses, names, days, issuer, key });
  }),
};

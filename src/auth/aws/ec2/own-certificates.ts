// auth/<mount>/config/certificate: custom certificates for identity documents, added to those of AWS regions.

import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin } from "../role.ts";

/** What a certificate verifies: the signature of a document, or a message that holds it. */
export type CertificateUse = "identity" | "pkcs7";

interface OwnCertificate {
  pem: string;
  use: CertificateUse;
}

const parsed = new WeakMap<OwnCertificate, Certificate | undefined>();
const certificateRecord = shared(jsonRecord<OwnCertificate>("aws-login-certificate", 1));
const CERTIFICATES = "config/certificate/";

export async function ownCertificates(storage: ReadStorageView, use: CertificateUse): Promise<Certificate[]> {
  const names = await storage.list(CERTIFICATES);
  const found = await mapInSlices(names, (name) => {
    const stored = storage.read(certificateRecord, CERTIFICATES + name);
    if (stored?.use !== use) return [];
    return parsed.getOrInsertComputed(stored, ({ pem }) => readCertificate(pem)) ?? [];
  });
  return found.flat();
}

const fields = {
  cert_name: text("Name of the certificate."),
  aws_public_cert: holdingPem(text("Certificate in PEM format, or its base64 encoding.")),
  type: choice(["pkcs7", "identity"], 'What it verifies: "pkcs7" (default) or "identity".'),
};
type CertificateFields = typeof fields;

export const certificatePaths: AnyPath<AwsLogin>[] = [
  namesPath<AwsLogin>({
    pattern: "config/certificates",
    summary: "Names of all certificates.",
    list: ({ storage, fields: page }) => storage.list(CERTIFICATES, page),
  }),
  definePath<AwsLogin>()(fields, {
    pattern: "config/certificate/:cert_name",
    changesAccess: true,
    takesBounds: true,
    summary: "A certificate that verifies identity documents of instances, for example of a new AWS region.",
    exists: (_aws, { storage, fields: { cert_name: name = "" } }) => storage.has(CERTIFICATES + name),
    operations: {
      read: reads((_aws, { storage, fields: { cert_name: name = "" } }) => {
        const found = storage.read(certificateRecord, CERTIFICATES + name);
        return found && { data: { aws_public_cert: found.pem, type: found.use } };
      }),
      update: writes(saveCertificate, { summary: "Create or replace the certificate." }),
      delete: writes(
        (_aws, { storage, fields: { cert_name: name = "" } }) => void storage.delete(CERTIFICATES + name),
      ),
    },
  }),
];

function saveCertificate(_aws: AwsLogin, { storage, fields: sent }: WriteCall<CertificateFields>): undefined {
  const key = CERTIFICATES + (sent.cert_name ?? "");
  const use = sent.type ?? storage.read(certificateRecord, key)?.use ?? "pkcs7";
  if (use !== "pkcs7" && use !== "identity") throwInvalid('type: expected "pkcs7" or "identity"');
  if (!sent.aws_public_cert) throwInvalid("missing aws_public_cert");
  const pem = pemIn(sent.aws_public_cert);
  if (!readCertificate(pem))
    throwInvalid("aws_public_cert: expected the PEM of one certificate, or that in base64");
  storage.write(certificateRecord, key, { pem, use });
}

function pemIn(given: string): string {
  const bytes = given.includes("-----BEGIN ") ? undefined : decodeBase64(given.replaceAll(/\s/g, ""));
  if (!bytes) return given;
  try {
    return utf8Text(bytes);
  } catch {
    return throwInvalid("aws_public_cert: expected the PEM of one certificate, or that in base64");
  }
}

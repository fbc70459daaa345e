// Certificates and keys in `config/:name`, checked when written: drivers would name the wrong field.
import { throwInvalidRequest } from "#lib/base/vault-error.ts";
import { holdsCertificates, inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { type ConnectionDetails, textIn } from "../plugins/plugin.ts";

const AUTHORITIES = ["tls_ca", "ca_cert"];
/** Certificate and key; MySQL has both in one field. */
const PAIRS = [
  ["tls_certificate", "private_key"],
  ["tls_certificate_key", "tls_certificate_key"],
  ["client_cert", "client_key"],
] as const;

/** @param details with those that were stored before; with a key that has no certificate. */
export function requirePem(
  details: ConnectionDetails,
  sent: Readonly<Record<string, unknown>>,
  hasOwnKey = false,
): void {
  for (const field of AUTHORITIES) {
    const text = sent[field] && !isUnread(field, details) ? textIn(details, field) : "";
    if (text !== "" && !holdsCertificates(text))
      throwInvalidRequest(`${field}: expected certificates as PEM`);
  }
  for (const pair of PAIRS) {
    const [certificate, key] = pair.map((field) => textIn(details, field)) as [string, string];
    if (hasOwnKey || !pair.some((field) => sent[field])) continue;
    const fault = inspectCertificatePair({
      certificatePem: certificate,
      keyPem: key,
      passphrase: undefined,
    });
    if (typeof fault === "string")
      throwInvalidRequest(
        `${[...new Set(pair)].join(", ")}: expected a certificate and its key as PEM: ${fault}`,
      );
  }
}

/** Redis without TLS. Terraform's provider sends "0" when the field is not set. */
function isUnread(field: string, details: ConnectionDetails): boolean {
  const isSecure = details.tls === true || /^(?:rediss|https):/.test(addressIn(details));
  return field === "ca_cert" && !isSecure;
}

function addressIn(details: ConnectionDetails): string {
  return textIn(details, "connection_url") || textIn(details, "url");
}

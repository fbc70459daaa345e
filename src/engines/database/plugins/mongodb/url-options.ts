// The options of a MongoDB URL. Vault's driver has other names for some, and ignores those it does not know.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { driverOptionNames } from "./driver-connection.ts";

const MECHANISMS = ["DEFAULT", "SCRAM-SHA-1", "SCRAM-SHA-256", "MONGODB-X509", "PLAIN"];
/** Options that name local files or bypass egress, with their replacements. */
const REJECTED: Readonly<Record<string, string>> = {
  tlscafile: "pass the certificates as tls_ca",
  tlscertificatekeyfile: "pass the certificate and its key as tls_certificate_key",
  sslcertificateauthorityfile: "pass the certificates as tls_ca",
  sslclientcertificatekeyfile: "pass the certificate and its key as tls_certificate_key",
  tlscertificatefile: "pass the certificate and its key as tls_certificate_key",
  tlsprivatekeyfile: "pass the certificate and its key as tls_certificate_key",
  tlscrlfile: "Coffer does not check CRLs",
  proxyhost: "Coffer does not use SOCKS proxies",
};

/** Coffer opens one unmonitored, uncompressed connection to the primary. Vault ignores the last two. */
const WITHOUT_EFFECT: readonly string[] = [
  "compressors",
  "connect",
  "heartbeatintervalms",
  "uuidrepresentation",
  "ssl_ca_certs",
];

/** The query as Coffer's driver expects it. @throws VaultError if an option cannot be honored */
export function driverQuery(query: string): string {
  requireKnown(new URLSearchParams(query));
  const options = query
    .split("&")
    .filter((option) => !WITHOUT_EFFECT.includes(optionName(option).toLowerCase()))
    .map((option) => option.replace(/^sslInsecure=/i, "tlsInsecure="));
  // The driver would take it for the end of a password.
  return options.join("&").replaceAll("@", "%40");
}

/** @param option such as `w=1` */
export function optionName(option: string): string {
  return new URLSearchParams(option).keys().next().value ?? "";
}

/** The names in a URL that neither Coffer nor its driver knows. */
export async function unknownOptions(url: string): Promise<string[]> {
  const names = [...new URLSearchParams(url.replace(/^[^?]*/, "")).keys()];
  if (names.length === 0) return [];
  const own = [...WITHOUT_EFFECT, ...Object.keys(REJECTED), "sslinsecure"];
  const known = new Set([...own, ...(await driverOptionNames()).map((name) => name.toLowerCase())]);
  return names.filter((name) => !known.has(name.toLowerCase()));
}

/** Text that is not a plain name may be part of a misplaced password. */
export function shownOption(name: string): string {
  return /^[a-z_.]{1,50}$/i.test(name) ? `the option ${name}` : "an option with an invalid name";
}

function requireKnown(options: URLSearchParams): void {
  for (const [name, value] of options) {
    const reason = REJECTED[name.toLowerCase()];
    if (reason) throwInvalid(`connection_url: ${name} is not supported: ${reason}`);
    if (name.toLowerCase() === "authmechanism" && !MECHANISMS.includes(value))
      throwInvalid(`connection_url: authMechanism: expected one of ${MECHANISMS.join(", ")}`);
  }
}

// TLS of a listener: files, versions, cipher suites and client certificates.
import { isLegacySuite, opensslCipherNames } from "#lib/base/cipher-suites.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { ignored, type KeyTable, rejected, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { readTlsIssuer, TLS_ISSUER_KEYS } from "./tls-issuer.ts";

export type TlsVersion = "TLSv1.2" | "TLSv1.3";
export type ClientCertificates = "disabled" | "optional" | "required";

export type TlsOptions = SettingsOf<typeof readTls>;

const ACME = "ACME certificates are not supported; use tls_cert_file and tls_key_file";

export const TLS_KEYS = {
  tls_disable: used("Serve plain HTTP. Logs a warning except on loopback.", {
    defaultValue: "false",
  }),
  tls_cert_file: used("PEM certificate file, including the chain.", { reloads: true }),
  tls_key_file: used("PEM private key file. Must not be readable by other users.", {
    reloads: true,
  }),
  tls_key_passphrase_file: used("File with the private key's passphrase.", {
    reloads: true,
  }),
  ...TLS_ISSUER_KEYS,
  tls_min_version: used('"tls12" or "tls13".', { defaultValue: '"tls12"' }),
  tls_max_version: used('"tls12" or "tls13".', { defaultValue: '"tls13"' }),
  tls_cipher_suites: used("Comma-separated TLS 1.2 cipher suites, by their Go names."),
  tls_key_exchange_preferences: used(
    'Key exchange groups in preference order, such as "X25519MLKEM768" and "X25519".',
  ),
  tls_client_ca_file: used("PEM CA file for verifying client certificates.", {
    reloads: true,
  }),
  tls_require_and_verify_client_cert: used("Require a valid client certificate.", {
    defaultValue: "false",
  }),
  tls_disable_client_certs: used("Do not request client certificates.", { defaultValue: "false" }),
  tls_auto_reload: used("Reload the certificate files when they change.", {
    defaultValue: "true",
  }),
  tls_auto_reload_interval: used("How often to check the files.", { defaultValue: '"10s"' }),
  tls_prefer_server_cipher_suites: ignored("the order cannot be configured"),
  tls_acme_ca_directory: rejected(ACME),
  tls_acme_test_ca_directory: rejected(ACME),
  tls_acme_ca_root: rejected(ACME),
  tls_acme_cache_path: rejected(ACME),
  tls_acme_domains: rejected(ACME),
  tls_acme_email: rejected(ACME),
  tls_acme_key_type: rejected(ACME),
  tls_acme_eab_key_id: rejected(ACME),
  tls_acme_eab_mac_key: rejected(ACME, { secret: true }),
  tls_acme_disable_http_challenge: rejected(ACME, { acceptsFalse: true }),
  tls_acme_disable_alpn_challenge: rejected(ACME, { acceptsFalse: true }),
} satisfies KeyTable;

type TlsKey = keyof typeof TLS_KEYS;

const VERSIONS: ReadonlyMap<string, TlsVersion> = new Map([
  ["tls12", "TLSv1.2"],
  ["tls13", "TLSv1.3"],
]);
/** Maps Go's group names to OpenSSL's. */
const GROUPS: ReadonlyMap<string, string> = new Map([
  ["X25519MLKEM768", "X25519MLKEM768"],
  ["SecP256r1MLKEM768", "SecP256r1MLKEM768"],
  ["SecP384r1MLKEM1024", "SecP384r1MLKEM1024"],
  ["X25519", "X25519"],
  ["CurveP256", "P-256"],
  ["CurveP384", "P-384"],
  ["CurveP521", "P-521"],
]);
const DEFAULT_RELOAD_INTERVAL_MS = 10_000;

/** `undefined` when TLS is off, or when its settings are wrong and have been reported. */
export function readTls(stanza: Stanza<TlsKey>) {
  const disabled = stanza.flag("tls_disable") ?? false;
  // With an issuer both may be absent.
  const files = { certFile: stanza.word("tls_cert_file"), keyFile: stanza.word("tls_key_file") };
  const choices = {
    issuer: readTlsIssuer(stanza),
    /** A file with the key's passphrase. A line break at its end is ignored. */
    keyPassphraseFile: stanza.word("tls_key_passphrase_file"),
    ...readVersions(stanza),
    /** OpenSSL's list of suites; `undefined` for Node's default. */
    ciphers: readCiphers(stanza),
    /** OpenSSL's list of key exchange groups; `undefined` for Node's default. */
    keyExchangeGroups: readGroups(stanza),
    clientCaFile: stanza.word("tls_client_ca_file"),
    clientCertificates: readClientCertificates(stanza),
    /** How often the files are checked for changes; `undefined`: only at SIGHUP. */
    reloadIntervalMs: readReloadInterval(stanza),
  };
  if (disabled || stanza.isWrong("tls_disable")) return undefined;
  if (!hasCertificate(stanza, files, choices)) return undefined;
  return { ...files, ...choices };
}

function hasCertificate(
  stanza: Stanza<TlsKey>,
  { certFile, keyFile }: Record<"certFile" | "keyFile", string | undefined>,
  { issuer, keyPassphraseFile }: Record<"keyPassphraseFile", string | undefined> & { issuer: unknown },
): boolean {
  if (issuer && keyPassphraseFile !== undefined) {
    stanza.error(
      "tls_key_passphrase_file",
      "cannot be combined with tls_issuer, which stores keys without a passphrase",
    );
  }
  if (certFile === undefined && keyFile === undefined && (issuer || stanza.isWrong("tls_issuer")))
    return true;
  // One error is enough for a listener without any TLS settings.
  if (certFile === undefined)
    stanza.error("tls_cert_file", "or tls_issuer is required unless tls_disable is true");
  else if (keyFile === undefined) stanza.error("tls_key_file", "is required together with tls_cert_file");
  return certFile !== undefined && keyFile !== undefined;
}

function readVersions(stanza: Stanza<TlsKey>) {
  const minWord = stanza.value("tls_min_version", toVersionWord);
  const maxWord = stanza.value("tls_max_version", toVersionWord);
  if (isLegacyVersion(minWord))
    stanza.warn("tls_min_version", "is raised to tls12: older versions are insecure");
  if (isLegacyVersion(maxWord))
    stanza.error("tls_max_version", "must be tls12 or tls13: older versions are insecure");
  const minVersion = asVersion(minWord) ?? "TLSv1.2";
  const maxVersion = asVersion(maxWord) ?? "TLSv1.3";
  if (minVersion > maxVersion) stanza.error("tls_min_version", "is above tls_max_version");
  return { minVersion, maxVersion };
}

function toVersionWord(value: HclValue): string {
  const word = toText(value).toLowerCase();
  // As in Vault, an empty string selects the default.
  if (word !== "" && !VERSIONS.has(word) && !isLegacyVersion(word))
    throw unfit(value, 'must be "tls12" or "tls13"');
  return word;
}

function isLegacyVersion(word: string | undefined): boolean {
  return word === "tls10" || word === "tls11";
}

function asVersion(word: string | undefined): TlsVersion | undefined {
  return word === undefined ? undefined : VERSIONS.get(word);
}

/** Vault's lists often include legacy suites. Skipping those only narrows what clients can negotiate. */
function readCiphers(stanza: Stanza<TlsKey>): string | undefined {
  const names = stanza.words("tls_cipher_suites") ?? [];
  const legacy = [...new Set(names.filter(isLegacySuite))].join(", ");
  const others = names.filter((name) => !isLegacySuite(name));
  const ciphers = opensslCipherNames(others);
  if (others.length > 0 && ciphers === undefined) {
    const index = names.findIndex((name) => !isLegacySuite(name) && !opensslCipherNames([name]));
    stanza.error("tls_cipher_suites", `entry ${index + 1} is an unknown cipher suite`);
  } else if (legacy !== "" && ciphers === undefined)
    stanza.error("tls_cipher_suites", "lists only insecure suites: add an ECDHE suite with GCM or ChaCha20");
  else if (legacy !== "") stanza.warn("tls_cipher_suites", `these insecure suites are ignored: ${legacy}`);
  return ciphers;
}

function readGroups(stanza: Stanza<TlsKey>): string | undefined {
  const names = stanza.words("tls_key_exchange_preferences");
  if (names === undefined || names.length === 0) return undefined;
  const groups = names.map((name) => GROUPS.get(name));
  if (groups.includes(undefined)) {
    stanza.error(
      "tls_key_exchange_preferences",
      `must contain only these groups: ${[...GROUPS.keys()].join(", ")}`,
    );
  }
  return groups.join(":");
}

function readClientCertificates(stanza: Stanza<TlsKey>): ClientCertificates {
  const required = stanza.flag("tls_require_and_verify_client_cert") ?? false;
  const disabled = stanza.flag("tls_disable_client_certs") ?? false;
  if (required && disabled) {
    stanza.error(
      "tls_disable_client_certs",
      "cannot be true together with tls_require_and_verify_client_cert",
    );
  }
  if (required) return "required";
  return disabled ? "disabled" : "optional";
}

function readReloadInterval(stanza: Stanza<TlsKey>): number | undefined {
  const watches = stanza.flag("tls_auto_reload") ?? true;
  const intervalMs = stanza.durationMs("tls_auto_reload_interval", { min: 1000, max: 86_400_000 });
  return watches ? (intervalMs ?? DEFAULT_RELOAD_INTERVAL_MS) : undefined;
}

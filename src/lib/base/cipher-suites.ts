const OPENSSL_NAMES: ReadonlyMap<string, string> = new Map([
  ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "ECDHE-ECDSA-AES128-GCM-SHA256"],
  ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "ECDHE-ECDSA-AES256-GCM-SHA384"],
  ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "ECDHE-ECDSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-ECDSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256"],
  ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_AES_128_GCM_SHA256", "TLS_AES_128_GCM_SHA256"],
  ["TLS_AES_256_GCM_SHA384", "TLS_AES_256_GCM_SHA384"],
  ["TLS_CHACHA20_POLY1305_SHA256", "TLS_CHACHA20_POLY1305_SHA256"],
]);
/** Go always offers the suites of TLS 1.3. Without them in the list, OpenSSL would disable TLS 1.3. */
const ALWAYS = ["TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256"];

/**
 * Translates Go's names of cipher suites, which Vault's configuration uses, to OpenSSL's. Only suites with
 * forward secrecy and authenticated encryption are known (RFC 9325, section 4.2). @returns a list for
 * OpenSSL, or `undefined` when a name is unknown or there is none
 */
export function opensslCipherNames(goNames: readonly string[]): string | undefined {
  const names = goNames.map((name) => OPENSSL_NAMES.get(name));
  if (names.length === 0 || names.includes(undefined)) return undefined;
  return [...new Set([...names, ...ALWAYS])].join(":");
}

const LEGACY_SUITES: readonly RegExp[] = [
  /^TLS_(?:ECDHE_ECDSA|ECDHE_RSA|RSA)_WITH_(?:RC4_128|3DES_EDE_CBC|AES_(?:128|256)_CBC)_SHA(?:256)?$/,
  /^TLS_RSA_WITH_AES_(?:128_GCM_SHA256|256_GCM_SHA384)$/,
];

/** Whether it is Go's name of a suite that lacks authenticated encryption or forward secrecy. */
export function isLegacySuite(goName: string): boolean {
  return LEGACY_SUITES.some((pattern) => pattern.test(goName));
}

// Configuration keys that etcd and Consul have in common.
import { used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export interface TlsFiles {
  readonly caFile: string | undefined;
  readonly certificateFile: string | undefined;
  readonly keyFile: string | undefined;
  readonly skipVerify: boolean;
}

export const TLS_KEYS = {
  tls_ca_file: used("PEM CA file.", {
    defaultValue: "the system's CAs",
  }),
  tls_cert_file: used("PEM client certificate file."),
  tls_key_file: used("PEM client key file."),
};
export const TIMES = "timeouts are fixed: 5 seconds for a request, 2.5 seconds for the leader's lock";

export function isUrl(text: string): boolean {
  return /^(https?|unix):\/\//.test(text) && URL.canParse(text);
}

export function readTlsFiles(stanza: Stanza<keyof typeof TLS_KEYS>): Omit<TlsFiles, "skipVerify"> {
  return {
    caFile: stanza.word("tls_ca_file"),
    certificateFile: stanza.word("tls_cert_file"),
    keyFile: stanza.word("tls_key_file"),
  };
}

/** TLS settings do not enable TLS; only the address does. @param more the backend's own TLS keys */
export function rejectUnusedTls<Key extends string = never>(
  stanza: Stanza<keyof typeof TLS_KEYS | NoInfer<Key>>,
  addresses: readonly string[],
  more: readonly Key[] = [],
): void {
  if (!addresses.some((address) => address.startsWith("http://"))) return;
  const keys = ["tls_ca_file", "tls_cert_file", ...more] as const;
  const key = keys.find((one) => stanza.word(one) !== undefined);
  if (key !== undefined) stanza.error(key, "has no effect on http:// addresses: use https://, or remove it");
}

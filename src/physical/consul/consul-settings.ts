// storage "consul": the log is in Consul's key-value store. Same keys as in Vault.
import { filledByForeign, ignored, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { isUrl, readTlsFiles, rejectUnusedTls, TIMES, TLS_KEYS } from "../server-keys.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export type ConsulStoreOptions = SettingsOf<typeof readConsul>;

export type ConsulRegistrationOptions = SettingsOf<typeof readRegistration>;

export const CONSUL_STORAGE = {
  title: 'storage "consul"',
  description: "Stores the cluster's log in Consul KV. Nodes need no volumes.",
  keys: {
    address: used("Consul agent host and port, or a unix:// address.", {
      defaultValue: '"127.0.0.1:8500"',
      ...filledByForeign("CONSUL_HTTP_ADDR"),
    }),
    scheme: used(
      '"http" or "https", which overrides `http://` in `address`. In the variable, `true` means "https".',
      {
        defaultValue: '"http"',
        ...filledByForeign("CONSUL_HTTP_SSL"),
      },
    ),
    path: used("Key prefix.", { defaultValue: '"vault/"' }),
    token: used("ACL token with read and write access to these keys.", {
      secret: true,
      ...filledByForeign("CONSUL_HTTP_TOKEN"),
    }),
    token_file: used("File with that token, read at startup.", {
      ...filledByForeign("CONSUL_HTTP_TOKEN_FILE"),
    }),
    ...TLS_KEYS,
    tls_skip_verify: used("Do not verify the agent's certificate. Dangerous.", { defaultValue: "false" }),
    tls_min_version: used('"tls12" or "tls13".', { defaultValue: '"tls12"' }),
    consistency_mode: ignored("all reads are consistent"),
    session_ttl: ignored(TIMES),
    lock_wait_time: ignored(TIMES),
    disable_registration: used("Do not register this node as a Consul service.", {
      defaultValue: "false",
    }),
    service: used("Service name.", { defaultValue: '"vault"' }),
    service_tags: used('Comma-separated service tags, added to "active", "standby" and "initialized".'),
    service_address: used("Service address. If empty, the Consul agent's.", {
      defaultValue: "the host of `api_addr`",
    }),
    service_meta: ignored("the service is registered without metadata"),
    check_timeout: used("Time without an update before Consul marks the service critical.", {
      defaultValue: '"5s"',
    }),
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

export function readConsul(stanza: ConsulStanza) {
  const url = readUrl(stanza);
  if (!isUrl(url)) stanza.error("address", "must be host:port, or a socket such as unix:///run/consul.sock");
  rejectUnusedTls(stanza, [url], ["tls_min_version"]);
  return {
    addresses: [url],
    path: stanza.word("path") ?? "vault/",
    ...readToken(stanza),
    tls: {
      ...readTlsFiles(stanza),
      skipVerify: stanza.flag("tls_skip_verify") ?? false,
      requiresTls13: requiresTls13(stanza),
    },
    maxConnections: readMaxConnections(stanza),
    /** `undefined`: this node is not registered in Consul. */
    registration: readRegistration(stanza),
  };
}

type ConsulStanza = Stanza<keyof (typeof CONSUL_STORAGE)["keys"]>;

function readUrl(stanza: ConsulStanza): string {
  const scheme = readScheme(stanza);
  const address = stanza.word("address") ?? "127.0.0.1:8500";
  if (!address.includes("://")) return `${scheme}://${address}`;
  // The variable is only a fallback, so it does not override an address in the file.
  const isOverridden = stanza.isFromOutside("scheme") && !stanza.isFromOutside("address");
  return scheme === "https" && !isOverridden ? address.replace(/^http:/, "https:") : address;
}

function readScheme(stanza: ConsulStanza): "http" | "https" {
  if (!stanza.isFromOutside("scheme")) return stanza.wordOf("scheme", ["http", "https"] as const) ?? "http";
  return stanza.flag("scheme") ? "https" : "http";
}

function requiresTls13(stanza: ConsulStanza): boolean {
  const version = stanza.word("tls_min_version")?.toLowerCase() ?? "tls12";
  if (version === "tls10" || version === "tls11")
    stanza.warn("tls_min_version", "is raised: the minimum is TLS 1.2");
  else if (version !== "tls12" && version !== "tls13")
    stanza.error("tls_min_version", 'must be "tls12" or "tls13"');
  return version === "tls13";
}

/** Precedence: a token in the configuration, the token file variable, then the token variable. */
function readToken(stanza: ConsulStanza) {
  // The file takes the place of `token`.
  const [token, tokenFile] = [stanza.secret("token"), stanza.word("token_file")];
  if (token === undefined || tokenFile === undefined) return { token, tokenFile };
  if (stanza.isFromOutside("token")) return { token: undefined, tokenFile };
  if (!stanza.isFromOutside("token_file")) stanza.error("token_file", "cannot be set together with token");
  return { token, tokenFile: undefined };
}

/** A DNS label, since services can be looked up by DNS. */
const SERVICE_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;
const CHECK_MS = 5000;

function readRegistration(stanza: ConsulStanza) {
  const service = stanza.word("service") ?? "vault";
  if (!SERVICE_NAME.test(service)) stanza.error("service", "must be a DNS label: letters, digits and dashes");
  const tags = (stanza.text("service_tags") ?? "").split(",").map((tag) => tag.trim());
  const options = {
    service,
    tags: tags.filter((tag) => tag !== ""),
    /** `undefined`: that of `api_addr`; "": that of the Consul agent. */
    address: stanza.text("service_address"),
    /** Consul marks the service as critical if it receives no update for this long. */
    checkMs: stanza.durationMs("check_timeout", { min: 1000, max: 3_600_000 }) ?? CHECK_MS,
  };
  return stanza.flag("disable_registration") ? undefined : options;
}

import {
  durationFlag,
  type FlagValues,
  maybeFlag,
  pairsFlag,
  switchFlag,
  textFlag,
  textsFlag,
} from "#lib/base/flags/flag.ts";

/** Their values; a command without such a flag has `undefined`. */
export type SharedFlags = Partial<FlagValues<typeof httpFlags>> & {
  readonly format?: string;
  readonly field?: string;
};

export const httpFlags = {
  address: textFlag(
    "Address of the server: https://host:port, http://host:port or unix:///path. The default is https://127.0.0.1:8200. Environment: VAULT_ADDR.",
  ),
  "agent-address": textFlag(
    "Address of a Vault Agent to use instead of the server. Environment: VAULT_AGENT_ADDR.",
  ),
  "ca-cert": textFlag(
    "File with PEM-encoded CA certificates to verify the server's certificate. Takes precedence over -ca-path. Environment: VAULT_CACERT, or VAULT_CACERT_BYTES for the PEM data.",
  ),
  "ca-path": textFlag("Directory with PEM-encoded CA certificates. Environment: VAULT_CAPATH."),
  "client-cert": textFlag(
    "File with the PEM-encoded client certificate. Requires -client-key. Environment: VAULT_CLIENT_CERT.",
  ),
  "client-key": textFlag(
    "File with the PEM-encoded private key of -client-cert. Environment: VAULT_CLIENT_KEY.",
  ),
  "disable-redirects": maybeFlag(
    "Do not follow redirects from standby nodes. Environment: VAULT_DISABLE_REDIRECTS.",
  ),
  header: pairsFlag(
    "Adds an HTTP header to every request. Names that start with X-Vault- are not allowed. Can be given multiple times.",
  ),
  mfa: textsFlag(
    "MFA credentials, sent as the X-Vault-MFA header. Can be given multiple times. Environment: VAULT_MFA.",
  ),
  namespace: textFlag("Namespace to use. -ns is a short form. Environment: VAULT_NAMESPACE.", {
    aliases: ["ns"],
  }),
  "non-interactive": switchFlag("Never prompt for input: fail instead."),
  "output-curl-string": switchFlag("Print an equivalent curl command instead of sending the request."),
  "output-policy": switchFlag("Print a policy that allows the request instead of sending it."),
  "policy-override": switchFlag("Override a policy whose enforcement level is soft-mandatory."),
  "tls-server-name": textFlag(
    "Server name for SNI and for verifying the server's certificate. Environment: VAULT_TLS_SERVER_NAME.",
  ),
  "tls-skip-verify": maybeFlag(
    "Do not verify the server's certificate. This allows others to intercept tokens and secrets. Environment: VAULT_SKIP_VERIFY.",
  ),
  "unlock-key": textFlag("Key that unlocks the API of a locked namespace."),
  "wrap-ttl": durationFlag(
    "Wrap the response in a single-use token with this TTL. Use `unwrap` to read it. Environment: VAULT_WRAP_TTL.",
  ),
};

export const formatFlag = {
  format: textFlag(
    "Output format: table, json, yaml or pretty; `read` also supports raw. The default is table. Environment: VAULT_FORMAT.",
    { choices: ["table", "json", "yaml", "pretty", "raw"] },
  ),
};

export const fieldFlag = {
  field: textFlag(
    "Print only this field, without a trailing newline when piped. With -format=json the field is printed as JSON.",
  ),
};

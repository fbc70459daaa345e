// vault: the address of the server and its TLS settings. Environment variables and flags of Vault's client
// take precedence over the file.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { HEADERS_FORM, type Header, isReservedHeader, parseHeaders } from "#lib/client/added-headers.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export interface VaultServerSettings {
  readonly address: string;
  readonly namespace: string | undefined;
  readonly tls: TlsSettings;
  readonly retries: number;
  /** Timeout of a request; 0 for none. */
  readonly timeoutMs: number;
  /** Of the agent's own requests, not of those that it forwards. */
  readonly headers: readonly Header[];
}

export const VAULT = {
  title: "vault",
  description: "Server address and TLS settings.",
  keys: {
    address: used("URL of the server.", {
      defaultValue: '"https://127.0.0.1:8200"',
      flag: "address",
      ...overriddenBy("ADDR"),
    }),
    ca_cert: used("PEM file with the CA certificates to trust.", {
      flag: "ca-cert",
      ...overriddenBy("CACERT"),
    }),
    ca_path: used("Directory of PEM-encoded CA certificates to trust.", {
      flag: "ca-path",
      ...overriddenBy("CAPATH"),
    }),
    client_cert: used("PEM file with the agent's client certificate.", {
      flag: "client-cert",
      ...overriddenBy("CLIENT_CERT"),
    }),
    client_key: used("PEM file with the client certificate's private key.", {
      flag: "client-key",
      ...overriddenBy("CLIENT_KEY"),
    }),
    tls_skip_verify: used("Do not verify the server's certificate. For testing only.", {
      defaultValue: "false",
      flag: "tls-skip-verify",
      ...overriddenBy("SKIP_VERIFY"),
    }),
    tls_server_name: used("Expected name in the server's certificate.", {
      flag: "tls-server-name",
      ...overriddenBy("TLS_SERVER_NAME"),
    }),
    namespace: used("Namespace of the agent's requests.", {
      defaultValue: "the auto-auth namespace",
      flag: "namespace",
      ...overriddenBy("NAMESPACE"),
    }),
    client_timeout: used("Request timeout; 0 disables it. Vault has only the variable.", {
      defaultValue: '"60s"',
      ...overriddenBy("CLIENT_TIMEOUT"),
    }),
    headers: used(
      "Headers for the agent's own requests, as a JSON object of strings. Vault has only the variable.",
      {
        ...overriddenBy("HEADERS"),
      },
    ),
    retry: used("A block with `num_retries`."),
  },
} satisfies StanzaShape;

export const VAULT_RETRY = {
  title: "vault.retry",
  description: "Retries for failed template and forwarded requests.",
  keys: {
    num_retries: used("Number of retries; -1 for none.", {
      defaultValue: "12",
      ...overriddenBy("MAX_RETRIES"),
    }),
  },
} satisfies StanzaShape;

const DEFAULT_ADDRESS = "https://127.0.0.1:8200";
const DEFAULT_RETRIES = 12;
const DEFAULT_TIMEOUT_MS = 60_000;
const NOWHERE = { source: "", line: 0, column: 0 };
/** Without a block, environment and flags still apply. */
const ABSENT = {
  labels: [],
  object: { kind: "object", items: [], position: NOWHERE },
  position: NOWHERE,
} as const;

export function readVaultServer(root: Stanza<"vault">): VaultServerSettings {
  const block = root.block("vault") ?? ABSENT;
  return root.child(VAULT, { block, name: "vault", field: "vault" }, (stanza) => ({
    address: stanza.value("address", toAddress) || defaultAddress(root, stanza),
    namespace: stanza.word("namespace"),
    tls: {
      caFile: stanza.word("ca_cert"),
      caDirectory: stanza.word("ca_path"),
      certificateFile: stanza.word("client_cert"),
      keyFile: stanza.word("client_key"),
      serverName: stanza.word("tls_server_name"),
      skipVerify: stanza.flag("tls_skip_verify"),
    },
    retries: readRetries(stanza),
    timeoutMs: stanza.durationMs("client_timeout") ?? DEFAULT_TIMEOUT_MS,
    headers: parseHeaders(stanza.value("headers", toHeaders) ?? "{}") ?? [],
  }));
}

/** Notes that the default address is used, or a forgotten address would show only as ECONNREFUSED. */
function defaultAddress(root: Stanza<"vault">, stanza: Stanza<"address">): string {
  if (!stanza.isWrong("address")) {
    const reason = `is not set, and neither is VAULT_ADDR: using ${DEFAULT_ADDRESS}`;
    root.context.problems.note(root.positionOf("vault"), "vault.address", reason);
  }
  return DEFAULT_ADDRESS;
}

function readRetries(vault: Stanza<"retry">): number {
  const block = vault.block("retry") ?? ABSENT;
  return vault.child(VAULT_RETRY, { block, name: "retry", field: "retry" }, (retry) => {
    const given = retry.integer("num_retries", { min: -1, max: 1_000_000 }) ?? 0;
    // As in Vault, 0 means the default in a file, but no retries in the environment variable.
    const isDefault = given === 0 && !retry.isFromOutside("num_retries");
    return isDefault ? DEFAULT_RETRIES : Math.max(given, 0);
  });
}

function toHeaders(value: HclValue): string {
  const text = toText(value);
  const headers = parseHeaders(text);
  if (headers === undefined) throw unfit(value, `must be ${HEADERS_FORM}`);
  const reserved = headers.find(([name]) => isReservedHeader(name));
  if (reserved) throw unfit(value, `contains ${reserved[0]}: Vault headers have dedicated settings`);
  return text;
}

function toAddress(value: HclValue): string {
  const text = toText(value).trim();
  try {
    if (text !== "") parseServerAddress(text);
  } catch (error) {
    throw unfit(value, `cannot be used: ${(error as Error).message}`);
  }
  return text;
}

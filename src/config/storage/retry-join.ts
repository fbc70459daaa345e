// retry_join: how a new node finds its cluster, and the certificates that it trusts there.
import { parseAdvertisedUrl } from "#lib/address/host-port.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { pemFault } from "#lib/base/pem.ts";
import type { Secret } from "#lib/base/secret.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

/** Selects the pods of the cluster. */
export interface PodSearch {
  readonly namespace: string;
  readonly labelSelector: string;
  readonly fieldSelector: string;
  /** Pods are reached at the addresses of their hosts. */
  readonly usesHostNetwork: boolean;
  /** The directory of `token` and `ca.crt`; `undefined`: where Kubernetes mounts them. */
  readonly serviceAccount: string | undefined;
}

const MAX_LENGTH = 8192;
const PAIR = /\s*([\w.-]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))(?=\s|$)/y;
const PARAMETERS = ["namespace", "label_selector", "field_selector", "host_network", "service_account"];

/**
 * Parses `auto_join`: `provider=k8s key=value key="value with spaces"`. Kubernetes is the only provider.
 * @returns the search, or an error message
 */
export function parseAutoJoin(secret: Secret): PodSearch | string {
  const text = utf8Text(secret.reveal()).trimEnd();
  if (text.length > MAX_LENGTH) return `is longer than ${MAX_LENGTH} characters`;
  const pairs = new Map<string, string>();
  PAIR.lastIndex = 0;
  while (PAIR.lastIndex < text.length) {
    const found = PAIR.exec(text);
    if (found === null) return 'must be pairs such as "provider=k8s label_selector=app=vault"';
    const [, name = "", quoted, bare = ""] = found;
    if (pairs.has(name)) return "contains a parameter twice";
    pairs.set(name, quoted?.replace(/\\(.)/g, "$1") ?? bare);
  }
  return searchOf(pairs);
}

function searchOf(pairs: Map<string, string>): PodSearch | string {
  const provider = pairs.get("provider");
  pairs.delete("provider");
  if (!provider) return "must contain a provider";
  if (provider !== "k8s") return "supports only provider=k8s; use leader_api_addr for other nodes";
  if ([...pairs.keys()].some((name) => !PARAMETERS.includes(name))) {
    return `supports only these parameters for k8s: ${PARAMETERS.join(", ")}`;
  }
  const hostNetwork = pairs.get("host_network") ?? "false";
  if (!/^(true|false)$/.test(hostNetwork)) return "must set host_network to true or false";
  return {
    namespace: pairs.get("namespace") || "default",
    labelSelector: pairs.get("label_selector") ?? "",
    fieldSelector: pairs.get("field_selector") ?? "",
    usesHostNetwork: hostNetwork === "true",
    serviceAccount: pairs.get("service_account"),
  };
}

export interface RetryJoinOptions {
  /** An address, or a search for addresses. */
  readonly leader: { readonly apiAddr: string } | AutoJoinTarget;
  readonly tlsServerName: string | undefined;
  readonly caCert: PemSource | undefined;
  readonly clientCert: PemSource | undefined;
  readonly clientKey: PemSource | undefined;
}

interface AutoJoinTarget {
  /** The text for `parseAutoJoin`. */
  readonly search: Secret;
  readonly scheme: "http" | "https";
  readonly port: number;
}

export type PemSource =
  | { readonly kind: "file"; readonly path: string }
  /** Certificates are kept as secrets too, since users may put a key there by mistake. */
  | { readonly kind: "inline"; readonly pem: Secret };

export const RETRY_JOIN = {
  title: 'storage "raft" { retry_join }',
  description: "How to find the cluster. Set leader_api_addr or auto_join.",
  keys: {
    leader_api_addr: used("API URL of a cluster node."),
    auto_join: used('Pods to contact, as "provider=k8s namespace=… label_selector=…".', { secret: true }),
    auto_join_scheme: used("Scheme of discovered nodes.", { defaultValue: '"https"' }),
    auto_join_port: used("Port of discovered nodes.", { defaultValue: "8200" }),
    leader_tls_servername: used("Expected name in the leader's certificate."),
    leader_ca_cert: used("CA certificate as PEM data."),
    leader_ca_cert_file: used("The same, from a file."),
    leader_client_cert: used("Client certificate as PEM data."),
    leader_client_cert_file: used("The same, from a file."),
    leader_client_key: used("Client key as PEM data.", { secret: true }),
    leader_client_key_file: used("The same, from a file."),
  },
} satisfies StanzaShape;

type RetryJoinKey = keyof (typeof RETRY_JOIN)["keys"];

export function readRetryJoin(raft: Stanza<"retry_join">, block: HclBlock, index: number): RetryJoinOptions {
  const location = { block, name: `retry_join[${index}]`, field: "retry_join" };
  return raft.child(RETRY_JOIN, location, (stanza) => {
    const leader = readLeader(stanza);
    const options = {
      tlsServerName: stanza.word("leader_tls_servername"),
      caCert: readPem(stanza, "leader_ca_cert", "leader_ca_cert_file"),
      clientCert: readPem(stanza, "leader_client_cert", "leader_client_cert_file"),
      clientKey: readPem(stanza, "leader_client_key", "leader_client_key_file"),
    };
    if ((options.clientCert === undefined) !== (options.clientKey === undefined)) {
      const missing = options.clientKey === undefined ? "leader_client_key_file" : "leader_client_cert_file";
      stanza.error(missing, "is required with a client certificate");
    }
    return { leader, ...options };
  });
}

function readLeader(stanza: Stanza<RetryJoinKey>): RetryJoinOptions["leader"] {
  const apiAddr = stanza.word("leader_api_addr");
  const given = stanza.secret("auto_join");
  const autoJoin = given?.length === 0 ? undefined : given;
  const scheme = stanza.wordOf("auto_join_scheme", ["http", "https"] as const) ?? "https";
  const port = stanza.integer("auto_join_port", { min: 1, max: 65_535, isZeroUnset: true }) ?? 8200;
  if (apiAddr !== undefined && autoJoin !== undefined)
    stanza.error("auto_join", "cannot be combined with leader_api_addr");
  if (apiAddr === undefined && autoJoin === undefined)
    stanza.error("leader_api_addr", "is required unless auto_join is set");
  if (autoJoin === undefined) return { apiAddr: checkedUrl(stanza, apiAddr) };
  const search = parseAutoJoin(autoJoin);
  if (typeof search === "string") stanza.error("auto_join", search);
  return { search: autoJoin, scheme, port };
}

function checkedUrl(stanza: Stanza<RetryJoinKey>, text: string | undefined): string {
  if (text === undefined) return "";
  const url = parseAdvertisedUrl(text);
  if (typeof url === "string") stanza.error("leader_api_addr", url);
  return typeof url === "string" ? "" : url.text;
}

function readPem(
  stanza: Stanza<RetryJoinKey>,
  inlineKey: RetryJoinKey,
  fileKey: RetryJoinKey,
): PemSource | undefined {
  const pem = stanza.secret(inlineKey);
  const path = stanza.word(fileKey);
  const isGiven = pem !== undefined && pem.length > 0;
  if (isGiven && path !== undefined) stanza.error(fileKey, `cannot be combined with ${inlineKey}`);
  if (isGiven && pemFault(pem.reveal())) stanza.error(inlineKey, "must be PEM data with line breaks");
  if (isGiven) return { kind: "inline", pem };
  return path === undefined ? undefined : { kind: "file", path };
}

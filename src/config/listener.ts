// listener "tcp", listener "unix": the addresses of the HTTP API and how it is served there.
import { type HostPort, isLoopbackHost, overlap } from "#lib/address/host-port.ts";
import { type HclBlock, MISSING_LABEL } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import {
  ignored,
  type KeyRule,
  type KeyTable,
  rejected,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import { readAddress } from "#lib/config-reader/read-address.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import {
  type ClientCertificateHeaderOptions,
  FORWARDED_FOR_KEYS,
  type ForwardedForOptions,
  type ProxyProtocolOptions,
  readClientCertificateHeader,
  readForwardedFor,
  readProxyProtocol,
} from "./listener/forwarded-for.ts";
import { OPEN_ACCESS_KEYS, type OpenAccess, readOpenAccess } from "./listener/open-access.ts";
import {
  type HttpTimeouts,
  REQUEST_LIMIT_KEYS,
  type RequestLimits,
  readHttpTimeouts,
  readRequestLimits,
} from "./listener/request-limits.ts";
import {
  RESPONSE_HEADER_KEYS,
  type ResponseHeaderRule,
  readResponseHeaders,
} from "./listener/response-headers.ts";
import { readTls, TLS_KEYS, type TlsOptions } from "./listener/tls.ts";
import { readSocket, type SocketOptions, UNIX_LISTENER } from "./listener/unix-socket.ts";

export interface ListenerOptions {
  /** The addresses are unused for a listener "unix". */
  readonly address: HostPort;
  /** Other nodes open Raft streams to this address. */
  readonly clusterAddress: HostPort;
  /** Other nodes send forwarded requests and snapshots to this address. */
  readonly forwardingAddress: HostPort;
  /** Set only for a listener "unix". */
  readonly socket: SocketOptions | undefined;
  /** `undefined`: plain HTTP. */
  readonly tls: TlsOptions | undefined;
  readonly timeouts: HttpTimeouts;
  readonly overloadAs503: boolean;
  readonly limits: RequestLimits;
  readonly forwardedFor: ForwardedForOptions | undefined;
  readonly proxyProtocol: ProxyProtocolOptions | undefined;
  readonly clientCertificateHeader: ClientCertificateHeaderOptions | undefined;
  readonly responseHeaders: readonly ResponseHeaderRule[];
  readonly access: OpenAccess;
  readonly redaction: Redaction;
}

/** Fields that are omitted from responses to requests without a token. */
interface Redaction {
  readonly addresses: boolean;
  readonly clusterName: boolean;
  readonly version: boolean;
}

const AGENT_ONLY = "it applies only to listeners of an agent or proxy";
const CORS = "use sys/config/cors, which applies to all nodes";

const OWN_KEYS = {
  type: used('"tcp" or "unix". Overrides the label, which can then be any name.', {
    defaultValue: "the label",
  }),
  address: used("host:port, or a template such as `{{ GetPrivateIP }}:8200`.", {
    defaultValue: '"127.0.0.1:8200"',
  }),
  cluster_address: used("Address for Raft traffic.", {
    defaultValue: "address with the next port",
  }),
  forwarding_address: used("Address for forwarded requests and snapshots.", {
    defaultValue: "cluster_address with the next port",
  }),
  redact_addresses: used("Omit addresses in sys/leader.", { defaultValue: "false" }),
  redact_cluster_name: used("Omit the cluster name in sys/health and sys/seal-status.", {
    defaultValue: "false",
  }),
  redact_version: used("Omit version and build date in sys/health and sys/seal-status.", {
    defaultValue: "false",
  }),
  overload_as_503: used("Return 503 instead of 429 (overload or quota) and 423 (full disk).", {
    defaultValue: "false",
  }),
  chroot_namespace: rejected("it is not supported: name the namespace in each request"),
  operator_namespace_path: rejected("it is not supported: name the namespace in each request"),
  disable_replication_status_endpoints: rejected(
    "the endpoints stay open; redact_addresses omits their node addresses",
    { acceptsFalse: true },
  ),
  disable_request_limiter: ignored("the adaptive request limiter is not supported"),
  purpose: ignored("listener roles are not supported"),
  role: ignored(AGENT_ONLY),
  require_request_header: ignored(AGENT_ONLY),
  agent_api: ignored(AGENT_ONLY),
  proxy_api: ignored(AGENT_ONLY),
  cors_enabled: ignored(CORS),
  cors_allowed_origins: ignored(CORS),
  cors_allowed_headers: ignored(CORS),
  cors_allow_credentials: ignored(CORS),
} satisfies KeyTable;

export const TCP_LISTENER = {
  title: 'listener "tcp"',
  description: "An API listener. Repeatable.",
  keys: {
    ...OWN_KEYS,
    ...TLS_KEYS,
    ...REQUEST_LIMIT_KEYS,
    ...FORWARDED_FOR_KEYS,
    ...RESPONSE_HEADER_KEYS,
    ...OPEN_ACCESS_KEYS,
  },
} satisfies StanzaShape;

const NO_TLS = "Unix sockets do not use TLS";
const NO_ADDRESS = "Unix socket clients have no address";

/** The keys of `listener "unix"`, including those shared with "tcp". */
const SOCKET_LISTENER = {
  ...UNIX_LISTENER,
  keys: {
    ...TCP_LISTENER.keys,
    ...allAs(TLS_KEYS, ignored(NO_TLS)),
    ...allAs(FORWARDED_FOR_KEYS, rejected(NO_ADDRESS)),
    x_forwarded_for_reject_not_present: rejected(NO_ADDRESS, { acceptsFalse: true }),
    x_forwarded_for_reject_not_authorized: rejected(NO_ADDRESS, { acceptsFalse: true }),
    tls_require_and_verify_client_cert: rejected(NO_TLS, { acceptsFalse: true }),
    cluster_address: ignored('cluster peers connect to a listener "tcp"'),
    forwarding_address: ignored('cluster peers connect to a listener "tcp"'),
    ...UNIX_LISTENER.keys,
  },
} satisfies StanzaShape;

function allAs<Key extends string>(keys: KeyTable<Key>, rule: KeyRule): KeyTable<Key> {
  return Object.fromEntries(Object.keys(keys).map((key) => [key, rule])) as KeyTable<Key>;
}

/** The listener's name in messages, metrics and reloads. */
export function placeOf({ address, socket }: Pick<ListenerOptions, "address" | "socket">): string {
  return socket ? `unix://${socket.socketPath}` : formatHostPort(address);
}

type ListenerKey = keyof (typeof TCP_LISTENER)["keys"];

export interface ListenerDefaults {
  readonly maxRequestDurationMs: number;
  /** The value of enable_unauthenticated_access at the top level. */
  readonly openWithoutToken: readonly string[];
  /** Whether the API, cluster and forwarding addresses must all differ. */
  readonly rejectsClusterClashes: boolean;
}

type Root = Stanza<"listener">;

const MAX_LISTENERS = 64;

export function readListeners(root: Root, defaults: ListenerDefaults): readonly ListenerOptions[] {
  const blocks = typedBlocks(root.blocks("listener"));
  if (blocks.length > MAX_LISTENERS) {
    root.error("listener", `is given more than ${MAX_LISTENERS} times`);
    return [];
  }
  const listeners: ListenerOptions[] = [];
  for (const [index, block] of blocks.entries()) {
    const type = block.labels[0] ?? "";
    if (type !== "tcp" && type !== "unix") {
      rejectType(root, block, type);
      continue;
    }
    const location = { block, name: `listener[${index}]`, field: `listener.${type}` };
    const listener =
      type === "unix"
        ? root.child(SOCKET_LISTENER, location, (stanza) => readSocketListener(stanza, defaults))
        : root.child(TCP_LISTENER, location, (stanza) => readListener(stanza, defaults));
    if (defaults.rejectsClusterClashes && !listener.socket) rejectOwnOverlap(root, block, listener);
    rejectOverlap(root, block, listener, listeners);
    listeners.push(listener);
  }
  if (blocks.length === 0 && !root.isWrong("listener"))
    root.error("listener", "is required: at least one listener block");
  return listeners;
}

/**
 * The listener whose cluster ports a node binds: the one that peers reach at `clusterAddr`. Vault binds those
 * of every listener, so its configurations often list a loopback listener first.
 */
export function clusterListener(
  listeners: readonly ListenerOptions[],
  clusterAddr: HostPort,
): ListenerOptions | undefined {
  const tcp = listeners.filter(({ socket }) => !socket);
  const atPort = tcp.filter(({ clusterAddress }) => clusterAddress.port === clusterAddr.port);
  const isLocal = isLoopbackHost(clusterAddr.host);
  return (
    atPort.find(({ clusterAddress }) => overlap(clusterAddress, clusterAddr)) ??
    // A DNS name or a NAT address matches no listener's host.
    atPort.find(({ clusterAddress }) => isLoopbackHost(clusterAddress.host) === isLocal) ??
    tcp[0]
  );
}

/** A node would share its cluster ports with another listener at the same address. */
export function rejectClusterPortOverlap(
  root: Root,
  listeners: readonly ListenerOptions[],
  clusterAddr: HostPort,
): void {
  const bound = clusterListener(listeners, clusterAddr);
  const others = listeners.filter((listener) => !listener.socket && listener !== bound);
  for (const [key, taken] of Object.entries(bound ? namedAddresses(bound) : {})) {
    if (!others.some(({ address }) => overlap(address, taken))) continue;
    root.error(
      "listener",
      `cannot use ${formatHostPort(taken)}, which is another listener's ${key}: change one of them`,
    );
  }
}

function readListener(stanza: Stanza<ListenerKey>, defaults: ListenerDefaults): ListenerOptions {
  const address = readAddress(stanza, "address") ?? { host: "127.0.0.1", port: 8200 };
  const clusterAddress = readAddress(stanza, "cluster_address") ?? onePortUp(address);
  const forwardingAddress = readAddress(stanza, "forwarding_address") ?? onePortUp(clusterAddress);
  const tls = readTls(stanza);
  if (!stanza.isWrong("tls_disable") && stanza.flag("tls_disable")) warnOfPlainText(stanza, address);
  return {
    address,
    clusterAddress,
    forwardingAddress,
    socket: undefined,
    tls,
    forwardedFor: readForwardedFor(stanza),
    proxyProtocol: readProxyProtocol(stanza),
    clientCertificateHeader: readClientCertificateHeader(stanza),
    ...readServing(stanza, defaults),
  };
}

const NOWHERE = { host: "localhost", port: 0 };

function readSocketListener(
  stanza: Stanza<keyof (typeof SOCKET_LISTENER)["keys"]>,
  defaults: ListenerDefaults,
): ListenerOptions {
  return {
    address: NOWHERE,
    clusterAddress: NOWHERE,
    forwardingAddress: NOWHERE,
    socket: readSocket(stanza),
    tls: undefined,
    forwardedFor: undefined,
    proxyProtocol: undefined,
    clientCertificateHeader: undefined,
    ...readServing(stanza, defaults),
  };
}

/** The settings that do not depend on the address. */
function readServing(
  stanza: Stanza<ListenerKey>,
  defaults: ListenerDefaults,
): Pick<
  ListenerOptions,
  "timeouts" | "limits" | "responseHeaders" | "access" | "redaction" | "overloadAs503"
> {
  stanza.word("type");
  return {
    timeouts: readHttpTimeouts(stanza),
    overloadAs503: stanza.flag("overload_as_503") ?? false,
    limits: readRequestLimits(stanza, defaults.maxRequestDurationMs),
    responseHeaders: readResponseHeaders(stanza),
    access: readOpenAccess(stanza, defaults.openWithoutToken),
    redaction: {
      addresses: stanza.flag("redact_addresses") ?? false,
      clusterName: stanza.flag("redact_cluster_name") ?? false,
      version: stanza.flag("redact_version") ?? false,
    },
  };
}

function warnOfPlainText(stanza: Stanza<ListenerKey>, address: HostPort): void {
  if (isLoopbackHost(address.host)) return;
  stanza.warn(
    "tls_disable",
    "tokens and secrets are sent over the network in plain text, because this is not a loopback address",
  );
}

function onePortUp({ host, port }: HostPort): HostPort {
  return { host, port: port + 1 };
}

function rejectType(root: Root, block: HclBlock, type: string): void {
  const reason = `type ${JSON.stringify(type.slice(0, 32))} is rejected: only "tcp" and "unix" are supported`;
  root.context.problems.error(block.position, "listener", type === "" ? MISSING_LABEL : reason);
}

function rejectOverlap(
  root: Root,
  block: HclBlock,
  listener: ListenerOptions,
  earlier: readonly ListenerOptions[],
): void {
  if (listener.socket) {
    const isTaken = earlier.some(({ socket }) => socket?.socketPath === listener.socket?.socketPath);
    if (isTaken)
      root.context.problems.error(block.position, "listener.unix.address", "is already used by a listener");
    return;
  }
  const duplicate = earlier.find((other) => !other.socket && overlap(other.address, listener.address));
  if (duplicate === undefined) return;
  const reason = `is already used by the listener at ${formatHostPort(duplicate.address)}`;
  root.context.problems.error(block.position, "listener.tcp.address", reason);
}

function rejectOwnOverlap(root: Root, block: HclBlock, listener: ListenerOptions): void {
  const reject = (key: string, reason: string): void =>
    root.context.problems.error(block.position, `listener.tcp.${key}`, reason);
  const [beyond] = Object.entries(namedAddresses(listener)).filter(([, address]) => address.port > 65_535);
  if (beyond !== undefined) reject(beyond[0], "is above port 65535; set it explicitly");
  if (overlap(listener.address, listener.clusterAddress))
    reject("cluster_address", "is already the API address");
  if (overlap(listener.address, listener.forwardingAddress))
    reject("forwarding_address", "is already the API address");
  if (overlap(listener.clusterAddress, listener.forwardingAddress))
    reject("forwarding_address", "is cluster_address");
}

function namedAddresses(listener: ListenerOptions): Readonly<Record<string, HostPort>> {
  return { cluster_address: listener.clusterAddress, forwarding_address: listener.forwardingAddress };
}

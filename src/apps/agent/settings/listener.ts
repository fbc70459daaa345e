// listener: the addresses at which the agent accepts requests.
import { readTls, TLS_KEYS } from "#config/listener/tls.ts";
import { TLS_ISSUER_KEYS } from "#config/listener/tls-issuer.ts";
import { type HostPort, parseHostPort } from "#lib/address/host-port.ts";
import type { HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { toSocketMode } from "#lib/config-reader/convert-value.ts";
import { ignored, type KeyTable, rejected, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import { toResolvedText } from "#lib/config-reader/read-address.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import type { TlsFiles } from "#lib/http/tls-options.ts";
import type { SocketPlace } from "#lib/http/unix-socket.ts";
import { readOne } from "./read-one.ts";

export interface AgentListenerSettings {
  readonly place: HostPort | SocketPlace;
  readonly tls: TlsFiles | undefined;
  readonly servesOnlyMetrics: boolean;
  readonly requiresHeader: boolean;
  readonly enablesQuit: boolean;
}

const NO_ISSUER = "is for servers only: set tls_cert_file and tls_key_file";
const NO_TLS = "Unix sockets do not use TLS";
const FOLLOWED = "changed certificates are reloaded within seconds";

export const LISTENER = {
  title: 'listener "tcp", listener "unix"',
  description: "An address on which the agent accepts and forwards requests.",
  keys: {
    type: used("Alternative to the `listener` label."),
    address: used("`HOST:PORT`, which may use go-sockaddr templates, or the path of a Unix socket."),
    role: used('"default", or "metrics_only".', { defaultValue: '"default"' }),
    require_request_header: used(
      "Reject requests without `X-Vault-Request: true`, to prevent server-side request forgery (SSRF).",
      {
        defaultValue: "false",
      },
    ),
    agent_api: used("A block with `enable_quit`."),
    proxy_api: used("Equivalent for `vault proxy`."),
    ...TLS_KEYS,
    ...(Object.fromEntries(Object.keys(TLS_ISSUER_KEYS).map((key) => [key, rejected(NO_ISSUER)])) as KeyTable<
      keyof typeof TLS_ISSUER_KEYS
    >),
    tls_disable: used("Plain HTTP.", { defaultValue: "false" }),
    tls_auto_reload: ignored(FOLLOWED),
    tls_auto_reload_interval: ignored(FOLLOWED),
    socket_mode: used("Socket file mode.", { defaultValue: "set by the umask" }),
    socket_user: used("Socket owner, as a name or ID.", { defaultValue: "the agent's user" }),
    socket_group: used("Socket group.", { defaultValue: "the agent's group" }),
    telemetry: ignored("agent metrics require no token"),
  },
} satisfies StanzaShape;

const SOCKET = {
  ...LISTENER,
  keys: {
    ...LISTENER.keys,
    ...(Object.fromEntries(Object.keys(TLS_KEYS).map((key) => [key, ignored(NO_TLS)])) as KeyTable<
      keyof typeof TLS_KEYS
    >),
  },
} satisfies StanzaShape;

export const AGENT_API = {
  title: "listener.agent_api",
  description: "Optional agent endpoints.",
  keys: {
    enable_quit: used("Enable `POST /agent/v1/quit`, which stops the agent.", { defaultValue: "false" }),
  },
} satisfies StanzaShape;

export function readListeners(root: Stanza<"listener">): readonly AgentListenerSettings[] {
  return typedBlocks(root.blocks("listener")).flatMap((block, index) => {
    const place = { block, name: `listener[${index}]`, field: "listener" } as const;
    return (
      root.child(block.labels[0] === "unix" ? SOCKET : LISTENER, place, (stanza) =>
        readListener(stanza, block),
      ) ?? []
    );
  });
}

type ListenerStanza = Stanza<keyof (typeof LISTENER)["keys"]>;

function readListener(stanza: ListenerStanza, { labels }: HclBlock): AgentListenerSettings | undefined {
  stanza.word("type");
  const { networkAddresses } = stanza.context;
  const address =
    labels[0] === "unix"
      ? stanza.word("address")
      : stanza.value("address", (value) => toResolvedText(value, networkAddresses)) || undefined;
  const mode = stanza.number("socket_mode", {}, toSocketMode);
  const [user, group] = [stanza.word("socket_user") ?? "", stanza.word("socket_group") ?? ""];
  const quits = [enablesQuit(stanza, "agent_api"), enablesQuit(stanza, "proxy_api")];
  const rest = {
    servesOnlyMetrics: stanza.wordOf("role", ["default", "metrics_only"] as const) === "metrics_only",
    requiresHeader: stanza.flag("require_request_header") ?? false,
    enablesQuit: quits.includes(true),
  };
  if (labels[0] === "unix") {
    // Vault Agent enforces it on a socket, so ignoring it would let any client use the agent's token.
    if (stanza.flag("tls_require_and_verify_client_cert") && !stanza.flag("tls_disable"))
      stanza.error("tls_require_and_verify_client_cert", `is rejected: ${NO_TLS}; use socket_mode instead`);
    if (address === undefined) stanza.error("address", "is missing: set it to the socket path");
    return address === undefined
      ? undefined
      : { place: { socketPath: address, mode, user, group }, tls: undefined, ...rest };
  }
  if (labels[0] !== "tcp") stanza.error("type", 'must be "tcp" or "unix"');
  const place = parseHostPort(address ?? "127.0.0.1:8200", 8200);
  if (typeof place === "string") stanza.error("address", place);
  const tls = readTlsFiles(stanza);
  return typeof place === "string" ? undefined : { place, tls, ...rest };
}

function readTlsFiles(stanza: ListenerStanza): TlsFiles | undefined {
  const tls = readTls(stanza);
  if (tls?.issuer !== undefined) stanza.error("tls_issuer", NO_ISSUER);
  const { certFile, keyFile } = tls ?? {};
  return tls && certFile !== undefined && keyFile !== undefined ? { ...tls, certFile, keyFile } : undefined;
}

function enablesQuit(stanza: ListenerStanza, name: "agent_api" | "proxy_api"): boolean {
  return readOne(stanza, name, AGENT_API, (api) => api.flag("enable_quit")) ?? false;
}

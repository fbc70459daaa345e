// The addresses by which clients and members reach this node, derived from the first listener if not set.
import { SOURCES } from "#lib/address/address-template.ts";
import {
  type HostPort,
  isEveryInterface,
  isLoopbackHost,
  overlap,
  parseAdvertisedUrl,
  parseClusterAddress,
} from "#lib/address/host-port.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import { type KeyTable, overriddenBy, used } from "#lib/config-reader/key-table.ts";
import { toResolvedText } from "#lib/config-reader/read-address.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { clusterListener, type ListenerOptions } from "./listener.ts";

export const ADDRESS_KEYS = {
  api_addr: used("Client redirect URL. Can be a template.", {
    defaultValue: "the first listener's address",
    ...overriddenBy("API_ADDR", "REDIRECT_ADDR", "ADVERTISE_ADDR"),
  }),
  cluster_addr: used("Address advertised to other members. Can be a template.", {
    defaultValue: "api_addr with the port of cluster_address",
    ...overriddenBy("CLUSTER_ADDR"),
  }),
  forwarding_addr: used("Address advertised for request forwarding. Can be a template.", {
    defaultValue: "cluster_addr with the next port",
  }),
  disable_clustering: used("Disable the cluster listener. Not allowed with raft.", {
    defaultValue: "false",
  }),
} satisfies KeyTable;

type AddressKey = keyof typeof ADDRESS_KEYS;

const DEFAULT_CLUSTER_PORT = 8201;

export function readAddresses(
  stanza: Stanza<AddressKey>,
  listeners: readonly ListenerOptions[],
  rejectsClusterClashes: boolean,
) {
  const tcp = listeners.filter(({ socket }) => !socket);
  const api = readApiAddr(stanza) ?? deriveApiAddr(stanza, tcp[0]);
  /** Members open Raft streams to this address. */
  const clusterAddr = readMember(stanza, "cluster_addr", DEFAULT_CLUSTER_PORT) ?? {
    ...api.address,
    port: portsOf(defaultClusterListener(tcp, api.address)).cluster,
  };
  const ports = portsOf(clusterListener(listeners, clusterAddr));
  /** Members forward requests and send snapshots to this address. */
  const forwardingAddr = readMember(stanza, "forwarding_addr", DEFAULT_CLUSTER_PORT + 1) ?? {
    host: clusterAddr.host,
    port: clusterAddr.port + ports.forwarding - ports.cluster,
  };
  if (rejectsClusterClashes)
    rejectClashes(stanza, { api: api.address, cluster: clusterAddr, forwarding: forwardingAddr });
  const clusteringDisabled = stanza.flag("disable_clustering") ?? false;
  return { apiAddr: api.text, clusterAddr, forwardingAddr, clusteringDisabled };
}

/** The first listener, unless peers cannot reach its cluster address and a later one serves `api`. */
function defaultClusterListener(tcp: readonly ListenerOptions[], api: HostPort): ListenerOptions | undefined {
  const [first] = tcp;
  if (!first || !isLoopbackHost(first.clusterAddress.host) || isLoopbackHost(api.host)) return first;
  return tcp.find(({ address }) => address.port === api.port && !isLoopbackHost(address.host)) ?? first;
}

/** A listener's cluster ports. Advertised ports keep the same offsets. */
function portsOf(listener: ListenerOptions | undefined): {
  readonly cluster: number;
  readonly forwarding: number;
} {
  const cluster = listener?.clusterAddress.port ?? DEFAULT_CLUSTER_PORT;
  return { cluster, forwarding: listener?.forwardingAddress.port ?? cluster + 1 };
}

interface Advertised {
  readonly api: HostPort;
  readonly cluster: HostPort;
  readonly forwarding: HostPort;
}

/** Reports a clash at the key that caused it. Clashes within a listener are reported earlier. */
function rejectClashes(stanza: Stanza<AddressKey>, { api, cluster, forwarding }: Advertised): void {
  const hasCluster = stanza.has("cluster_addr");
  const forwardingKey = stanza.has("forwarding_addr") ? "forwarding_addr" : "cluster_addr";
  const clusterKey = hasCluster ? "cluster_addr" : "api_addr";
  if (stanza.has(clusterKey) && overlap(api, cluster))
    stanza.error(clusterKey, "is used for both the API and the cluster");
  if (!stanza.has(forwardingKey)) return;
  if (forwarding.port > 65_535) stanza.error(forwardingKey, "leaves no higher port for forwarding_addr");
  else if (overlap(api, forwarding))
    stanza.error(forwardingKey, "makes forwarding_addr the same as the API address");
  else if (overlap(cluster, forwarding))
    stanza.error(forwardingKey, "makes forwarding_addr the same as the cluster address");
}

interface ApiAddr {
  readonly text: string;
  readonly address: HostPort;
}

function readApiAddr(stanza: Stanza<AddressKey>): ApiAddr | undefined {
  const text = readResolved(stanza, "api_addr");
  if (text === undefined) return undefined;
  const url = parseAdvertisedUrl(text);
  if (typeof url === "string") stanza.error("api_addr", url);
  return typeof url === "string" ? undefined : url;
}

function deriveApiAddr(stanza: Stanza<AddressKey>, listener: ListenerOptions | undefined): ApiAddr {
  const { host, port } = listener?.address ?? { host: "127.0.0.1", port: 8200 };
  const address = { host: isEveryInterface(host) ? privateAddress(stanza) : host, port };
  const text = `${listener?.tls === undefined ? "http" : "https"}://${formatHostPort(address)}`;
  if (!isLoopbackHost(host) && !stanza.has("api_addr")) {
    stanza.warn(
      "api_addr",
      `is not set; clients are redirected to ${text}, which they may not be able to reach`,
    );
  }
  return { text, address };
}

function privateAddress(stanza: Stanza<AddressKey>): string {
  const found = SOURCES.get("GetPrivateIP")?.(stanza.context.networkAddresses, []);
  return typeof found === "string" && found !== "" ? found : "127.0.0.1";
}

function readMember(stanza: Stanza<AddressKey>, key: AddressKey, defaultPort: number): HostPort | undefined {
  const text = readResolved(stanza, key);
  if (text === undefined) return undefined;
  const address = parseClusterAddress(text, defaultPort);
  if (typeof address === "string") stanza.error(key, address);
  return typeof address === "string" ? undefined : address;
}

function readResolved(stanza: Stanza<AddressKey>, key: AddressKey): string | undefined {
  const text = stanza.value(key, (value) => toResolvedText(value, stanza.context.networkAddresses));
  return text === "" ? undefined : text;
}

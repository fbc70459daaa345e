/** A network address; IPv6 without brackets. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** @param text `host:port`, with brackets around an IPv6 address. @returns `undefined` for anything else */
export function parseHostPort(text: string): HostPort | undefined {
  const found = /^(?:\[([0-9a-fA-F:.%]+)\]|([^:[\]\s/]+)):(\d{1,5})$/.exec(text);
  if (found === null) return undefined;
  const port = Number(found[3]);
  return port < 1 || port > 65_535 ? undefined : { host: found[1] ?? found[2] ?? "", port };
}

/** Where other nodes find this one. */
export interface ClusterAddresses {
  /** False: the node is a cluster of its own for ever, and listens for no others. */
  readonly isClustered: boolean;
  /** Listens for Raft's connections; an empty host stands for every interface. */
  readonly listen: HostPort;
  /** Listens for forwarded requests and transfers of the state. */
  readonly listenForwarding: HostPort;
  /** URL of the API. */
  readonly apiAddr: string;
  /** `host:port`, as told to other members. */
  readonly clusterAddr: string;
  readonly forwardingAddr: string;
}

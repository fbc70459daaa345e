import type { HostPort } from "#lib/address/host-port.ts";

export interface ClusterAddresses {
  /** False: the node is permanently a single-node cluster and opens no cluster port. */
  readonly isClustered: boolean;
  /** Listens for Raft's connections; an empty host stands for every interface. */
  readonly listen: HostPort;
  /** Listens for forwarded requests and transfers of the state. */
  readonly listenForwarding: HostPort;
  readonly apiAddr: string;
  /** `host:port`, as told to other members. */
  readonly clusterAddr: string;
  readonly forwardingAddr: string;
}

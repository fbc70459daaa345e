// Where a node looks for the cluster to join: from sys/storage/raft/join, or from retry_join.

/** How to find members, where their addresses are not known. */
export interface AutoJoin {
  /** As in configurations: `provider=k8s …`. */
  readonly search: string;
  readonly scheme: string;
  readonly port: number;
}

export interface JoinTarget {
  /** "" with `autoJoin`. */
  readonly leaderApiAddr: string;
  readonly autoJoin: AutoJoin | undefined;
  /** PEM, or "", like the next two. */
  readonly caCert: string;
  readonly clientCert: string;
  readonly clientKey: string;
  readonly tlsServerName: string;
  readonly isNonVoter: boolean;
  /** After a failure the node keeps retrying in the background. */
  readonly retries: boolean;
}

/** The join operations that each node serves locally, whether or not it belongs to a cluster. */
export interface JoiningPort {
  /** Members that lost each other's addresses ask for it. Callers must present a member's certificate. */
  readonly contact: { readonly incarnation: number; readonly nodeId: string; readonly clusterAddr: string };
  /**
   * Resolves when a cluster has admitted the node, or when the node waits for unseal keys to join with.
   * @returns false when the node keeps retrying in the background
   * @throws VaultError
   */
  join(target: JoinTarget): Promise<boolean>;
}

// Where a node looks for the cluster that it is to join: from sys/storage/raft/join, or from retry_join of
// the configuration.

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
  /** After a failure the node goes on trying in the background. */
  readonly retries: boolean;
}

/** Joining as each node answers it for itself, whether it belongs to a cluster or not. */
export interface JoiningPort {
  /** Members that lost each other's addresses ask for it. Callers must present a member's certificate. */
  readonly contact: { readonly incarnation: number; readonly nodeId: string; readonly clusterAddr: string };
  /**
   * Settles when a cluster has admitted the node, or when the node waits for unseal keys to join with.
   * @returns false when the node goes on trying in the background
   * @throws VaultError
   */
  join(target: JoinTarget): Promise<boolean>;
}

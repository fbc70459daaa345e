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

/** A node's part in electing the node that initializes a new cluster. */
export interface SelfInitVote {
  /** It has created or joined a cluster. */
  readonly hasCluster: boolean;
  readonly site: string | undefined;
  /** The Raft ID of the node that it votes for. */
  readonly candidate: number | undefined;
}

export interface NodeContact {
  readonly incarnation: number;
  readonly nodeId: string;
  readonly clusterAddr: string;
  /** Absent: the node takes no part in self-initialization. */
  readonly selfInit?: SelfInitVote;
}

/** The join operations that each node serves locally, whether or not it belongs to a cluster. */
export interface JoiningPort {
  /** Members that lost each other's addresses ask for it. Callers must present a member's certificate. */
  readonly contact: NodeContact;
  selfInitVote(): Promise<SelfInitVote | undefined>;
  /**
   * Resolves when a cluster has admitted the node, or when the node waits for unseal keys to join with.
   * @returns false when the node keeps retrying in the background
   * @throws VaultError
   */
  join(target: JoinTarget): Promise<boolean>;
}

// The data that peers exchange at the start of a stream, and the streams between them.
import type { LogPlace } from "#raft/core/entry.ts";

/** Facts that a node tells its peers about itself, at the start of each stream and whenever they change. */
export interface PeerDescription {
  /** The configured `node_id`. */
  readonly nodeId: string;
  /** Its DR site; "": none, or its version has no sites. */
  readonly site: string;
  /** The address that clients are sent to. */
  readonly apiAddr: string;
  readonly hostname: string;
  /** The machine that it runs on, which differs from `hostname` in a container. Absent: unknown. */
  readonly host?: string;
  readonly zone?: string;
  readonly version: string;
  readonly isSealed: boolean;
  /** The highest format of entries and messages that it reads. */
  readonly featureLevel: number;
  /** `host:port` at which it accepts joining members now; its record may still name another address. */
  readonly clusterAddr: string;
  readonly forwardingAddr: string;
  /** Certificates that it uses, or is about to use. */
  readonly pins: readonly string[];
  /** The membership as far as it knows. */
  readonly members: KnownMembers | undefined;
  /** It has stopped replicating for a DR failover that has not completed. */
  readonly isFailoverPending?: boolean;
  readonly observation?: Observation;
}

/** What a node observes. It is only reported, also by sealed nodes, and decides nothing in the cluster. */
export interface Observation {
  /** Names of the node's own conditions. */
  readonly conditions: readonly string[];
  /** Raft IDs of the members whose port it cannot reach. */
  readonly withoutRaft: readonly number[];
  readonly withoutForwarding: readonly number[];
}

/** The members as one node knows them. After a long outage it may know none of the current voters. */
export interface KnownMembers {
  /** The index of the entry that this describes. */
  readonly index: number;
  readonly members: readonly MemberContact[];
}

/** How to reach a member, and how to recognize it when it calls. */
export interface MemberContact {
  readonly incarnation: number;
  readonly clusterAddr: string;
  readonly forwardingAddr: string;
  /** Any of these is accepted. */
  readonly pins: readonly string[];
}

/** A superseded cluster epoch, whose log is void after the fork. */
export interface ReplacedLineage {
  readonly id: string;
  /** Its last entry that the successor has. */
  readonly forkIndex: number;
  /**
   * Describes the log up to the fork: the last entry known to be committed, which all nodes have, and the
   * first entry of each later term. Logs with the same term at an index agree before it.
   */
  readonly terms: readonly LogPlace[];
  /** Wall time. */
  readonly atMs: number;
  /** The name of the node that led the successor first. */
  readonly by: string;
  /** The `signature` of this epoch, if a failover began it. The successor's signature does not cover it. */
  readonly signature?: string | undefined;
}

/** A cluster epoch: one history of the cluster's data. Index and term identify an entry only within it. */
export interface Lineage {
  readonly clusterId: string;
  /** Changes when a cluster continues without most of its voters; nodes of the old epoch are rejected. */
  readonly lineageId: string;
  /** Oldest first. Absent: none, or an operator recovered the cluster manually. */
  readonly replaced?: readonly ReplacedLineage[] | undefined;
  /** Proves that the root key was used to start this epoch, so a stolen certificate cannot stop a site. */
  readonly proof?: string | undefined;
  /** Like `proof`, but still verifiable after a key change. Absent in older epochs. */
  readonly signature?: string | undefined;
  /** Epochs that `operator raft recover` turned into this one. Sent on joining, never in a greeting. */
  readonly recoveredFrom?: readonly string[] | undefined;
}

/** What a node tells another one that it cannot replicate with. */
export interface Introduction {
  readonly lineage: Lineage;
  readonly members: KnownMembers | undefined;
}

/** The greeting that starts a stream: sender, receiver, and their expected cluster epoch. */
export interface Greeting extends Lineage {
  /** Raft IDs. */
  readonly from: number;
  readonly to: number;
  /** A random number of the sender's process; 0: its version sends none. */
  readonly process: number;
}

/** Version of the frame format; a stream of another version is rejected. */
export const FRAME_FORMAT = 1;

/** This node's observations of a peer. */
export interface PeerView {
  /** Whether messages can be sent to it now. */
  readonly isConnected: boolean;
  /** Monotonic time of the last message from it; `undefined`: none since the start. */
  readonly heardAtMs: number | undefined;
  /** The same, counting responses to pings: only a leader and its followers exchange messages regularly. */
  readonly reachedAtMs?: number | undefined;
  readonly roundTripMs: number | undefined;
  readonly facts: PeerDescription | undefined;
}

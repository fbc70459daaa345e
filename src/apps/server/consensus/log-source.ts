// The source of this node's log for the consensus thread: Raft, or a store that all nodes share.
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { ClusterIds } from "#cluster/membership/node-file.ts";
import type { DiskWrites } from "#core/verification/conditions/node-rules.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Status } from "#raft/core/status.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import type { LogDamage } from "#storage/log/log-errors.ts";
import type { OrderedLog } from "#storage/ordered-log.ts";
import type { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import type { NodeStart, ReplicatedNodeOptions } from "#storage/replicated/replicated-node-options.ts";
import type { JoinRequests } from "#storage/shared-log/join-requests.ts";
import type { StateHolder } from "./state-holder.ts";

export type RunningNode = ReplicatedNode<OrderedLog>;

/** Parts that do not depend on the log's source. */
export type NodeParts = Omit<ReplicatedNodeOptions<OrderedLog>, "openLog" | "limits">;

export interface LogStatus
  extends Pick<Status, "id" | "role" | "term" | "leader" | "lastIndex" | "committed" | "membership"> {
  /** What the leader knows of each member's log; empty on all other nodes. */
  readonly members: readonly { readonly id: number; readonly match: number }[];
}

export interface SourceContext {
  readonly dataDirectory: string;
  readonly state: StateHolder;
  readonly cluster: () => MemberTracker;
  /** Runs the node's turn. */
  readonly work: () => void;
  readonly fail: (error: unknown) => void;
  readonly logger: Logger;
}

export interface LogSource {
  /** @param beginWith voters of a new cluster @throws LogDamageError, StateDamageError, UnknownFormatError */
  recover(beginWith: readonly number[] | undefined): Promise<NodeStart>;
  makeNode(parts: NodeParts): RunningNode;
  /** Creates a cluster for a node that already runs without one. Absent: the node is recreated. */
  begin?(ids: ClusterIds): void;
  /** Settles when the node has all entries from before its start, if it can get them without other nodes. */
  ready?(): Promise<void>;
  /** Verifies a log that is on this node's disk. */
  checkLog?(): Promise<LogDamage | undefined>;

  receive(from: number, batch: PeerBatch): void;
  /** The peer's process has exited. */
  peerLost(peer: number): void;
  peerUnreachable(peer: number): void;
  /** A member is being sent a snapshot. */
  snapshotActivity(peer: number): void;

  status(): LogStatus;
  readonly electionTimeoutMs: number;
  readonly waitingBytes: number;
  /** Absent with a shared store, like the next. */
  readonly acknowledged?: readonly Acknowledgement[];
  readonly writeTimes?: Pick<DiskWrites, "waitMs" | "recentMs">;
  /** Nodes that request to join through a shared store. */
  readonly applicants?: JoinRequests;
  close(): Promise<void>;
}

// The parts and limits of a node. It creates no timer, promise or random source of its own.
import type { Clock } from "#lib/base/clock.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { RaftOptions } from "#raft/core/raft-options.ts";
import type { Acknowledgement } from "./acknowledged-logs.ts";
import type { LogPort, NodeObserver, PeerNote, SnapshotPort, StateMachinePort, Transport } from "./ports.ts";

export interface NodeTiming {
  readonly tickMs: number;
  /** The shortest heartbeat interval. A healthy leader uses a longer one (`NodeTime`). */
  readonly heartbeatMs: number;
  readonly electionFloorMs: number;
  readonly electionCeilingMs: number;
  /** A leader whose oldest append is older than this, and than the election timeout, transfers leadership. */
  readonly appendStallMs: number;
  /** Once the leader's process is gone, the other voters campaign one by one, at first at this interval. */
  readonly campaignTurnMs: number;
  /** A member that waits for a snapshot and shows no activity for this long is offered another. */
  readonly snapshotTimeoutMs: number;
}

export const DEFAULT_TIMING: NodeTiming = {
  tickMs: 10,
  heartbeatMs: 50,
  electionFloorMs: 500,
  electionCeilingMs: 10_000,
  appendStallMs: 1000,
  campaignTurnMs: 50,
  snapshotTimeoutMs: 10_000,
};

/**
 * Under load the next append carries the commit index, and a heartbeat does at the latest: sending it
 * immediately would cost every single write as many messages again. And heartbeats, which have their own
 * stream, overtake a megabyte of entries.
 */
export const CORE_DEFAULTS = {
  asyncStorageWrites: true,
  promptCommits: false,
  repeatsProbes: false,
  broadcastsReads: false,
} satisfies Partial<RaftOptions>;

/** Limits of the core that an embedding may choose. */
export type CoreLimits = Partial<
  Pick<
    RaftOptions,
    | "maxMessageBytes"
    | "maxEntryBytes"
    | "maxApplyingBytes"
    | "maxUncommittedBytes"
    | "maxInflightMessages"
    | "maxInflightBytes"
    | "maxPendingReads"
    | "leadsFrom"
  >
>;

/** The part of a note that the owner of log time fills in. */
export type LogTimeNote = Pick<
  PeerNote,
  "logTimeMs" | "isLogTimeWarm" | "wallMs" | "offset" | "diskRoom" | "opensTerm"
>;

/** The starting point of the state machine. */
export interface NodeStart {
  /** Entries after this one are applied again. */
  readonly applied: number;
  /** The membership after the entry at `applied`. */
  readonly membership: Membership;
  /**
   * The state holds effects up to here, so all of it is committed, even if the log does not say so: a commit
   * index is written without a sync. A leader without this number could wait for a quorum to confirm it,
   * while the members that would make up the quorum wait for a snapshot that it sends only once its replay is
   * through.
   */
  readonly committed: number;
}

export interface RaftNodeOptions {
  readonly id: number;
  /** A number in [0, bound), for bounds up to 2^48. */
  readonly random: (bound: number) => number;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: LogPort;
  readonly machine: StateMachinePort;
  readonly transport: Transport;
  readonly snapshots: SnapshotPort;
  readonly observer: NodeObserver;
  readonly logTimeNote: () => LogTimeNote;
  readonly start: NodeStart;
  /** How far each member has acknowledged the log, as this node knew at its last checkpoint. */
  readonly acknowledged: readonly Acknowledgement[];
  readonly timing?: Partial<NodeTiming>;
  readonly limits?: CoreLimits;
  /** Newest entries kept in memory. */
  readonly cacheBytes?: number;
}
